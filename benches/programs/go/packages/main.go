// Command packages API URL PROTOCOL runs the jobs of benches/drivers/breadth. With cgo, API is our "package" or our
// replacement for Go's "v2" client. Without cgo, those two names stand for clientv3 and for that client itself.
package main

import (
	"bufio"
	"context"
	"fmt"
	"os"
	"strconv"
	"syscall"
)

type job struct {
	key   string
	value string
	keys  int
	after int64
}

// Each operation returns the length of the values that it has read.
type operations = map[string]func(job) int

var background = context.Background()

func (j job) numberedKey(number int) string {
	return fmt.Sprintf("%s%06d", j.key, number)
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func must[T any](result T, err error) T {
	check(err)
	return result
}

func processorMicroseconds() float64 {
	var usage syscall.Rusage
	check(syscall.Getrusage(syscall.RUSAGE_SELF, &usage))
	return float64(usage.Utime.Nano()+usage.Stime.Nano()) / 1e3
}

func main() {
	var all operations
	if os.Args[1] == "v2" {
		all = v2Operations(os.Args[2])
	} else {
		all = packageOperations(os.Args[2], must(strconv.Atoi(os.Args[3])))
	}
	input := bufio.NewReader(os.Stdin)
	for {
		var j job
		var name, file string
		var repeats, length int
		if _, err := fmt.Fscanln(input, &name, &j.key, &file, &j.keys, &j.after, &repeats); err != nil {
			return
		}
		j.value = string(must(os.ReadFile(file)))
		start := processorMicroseconds()
		for range repeats {
			length += all[name](j)
		}
		fmt.Println(processorMicroseconds()-start, length)
	}
}
