package main

import (
	"fmt"
	"time"
)

// turns is what benches/programs/c/turns.h has.
type turns struct {
	areRead, hasBegun, timesLate bool
	server                       int
	warm, seconds                float64
	elapsed, serverUs            float64
	used                         usage
	peak, threads, descriptors   int
}

func turnsOf(arguments arguments, seconds float64) *turns {
	return &turns{
		areRead:   arguments.number("turns", 0) != 0,
		timesLate: arguments.number("late", 0) != 0,
		server:    int(arguments.number("server", 0)),
		warm:      arguments.number("warm", 0.1),
		seconds:   seconds,
	}
}

// next waits for the next turn, and returns false if there is none.
func (t *turns) next() bool {
	if t.areRead {
		_, err := fmt.Scan(&t.warm, &t.seconds)
		return err == nil
	}
	isFirst := !t.hasBegun
	t.hasBegun = true
	return isFirst
}

// readings are the clocks at the start of a measured part.
type readings struct {
	used     usage
	serverUs float64
	at       time.Time
}

func (t *turns) startMeasuring() readings {
	return readings{usageNow(), processorUsOf(t.server), time.Now()}
}

func (t *turns) stopMeasuring(start readings) {
	t.elapsed += time.Since(start.at).Seconds()
	used := usageNow()
	t.used.all += used.all - start.used.all
	t.used.user += used.user - start.used.user
	t.used.switches += used.switches - start.used.switches
	t.serverUs += processorUsOf(t.server) - start.serverUs
	t.peak, t.threads, t.descriptors = status("VmHWM"), status("Threads"), descriptorsNow()
}

// tally is what one goroutine has counted, as a worker of benches/programs/c/measure.h does.
type tally struct {
	errors, succeeded, late uint64
	durations               histogram
}

func (t *turns) countSuccess(tally *tally, phase int32, duration time.Duration) {
	isLate := t.timesLate && t.seconds > 0 && phase > measuring
	tally.succeeded++
	if isLate {
		tally.late++
	}
	if phase == measuring || isLate {
		tally.durations.add(uint64(duration))
	}
}

func (t *turns) print(tallies []tally) {
	var all histogram
	var failed, succeeded, late uint64
	for i := range tallies {
		all.merge(&tallies[i].durations)
		failed += tallies[i].errors
		succeeded += tallies[i].succeeded
		late += tallies[i].late
	}
	inTime := all.count - late
	calls := float64(inTime)
	if calls == 0 {
		calls = 1
	}
	fmt.Printf(`{"calls": %d, "errors": %d, "calls_per_second": %.0f, "p50_us": %.2f, "p99_us": %.2f, "cpu_us": %.2f, `+
		`"user_us": %.2f, "switches": %.2f, "peak_kb": %d, "threads": %d, "descriptors": %d, "server_us": %.2f, "succeeded": %d}`+"\n",
		inTime, failed, float64(inTime)/t.elapsed, all.us(0.5), all.us(0.99), t.used.all/calls, t.used.user/calls,
		float64(t.used.switches)/calls, t.peak, t.threads, t.descriptors, t.serverUs/calls, succeeded)
}
