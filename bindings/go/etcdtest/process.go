package etcdtest

import (
	"context"
	"os/exec"
	"reflect"
	"runtime"
	"syscall"
)

type process struct {
	command *exec.Cmd
	alive   context.Context // ends when the process has exited
}

func startProcess(command *exec.Cmd) (*process, error) {
	endWithParent(command)
	alive, exited := context.WithCancel(context.Background())
	started := make(chan error)
	go func() {
		defer exited()
		// Linux takes the end of the starting thread for that of the parent.
		runtime.LockOSThread()
		defer runtime.UnlockOSThread()
		err := command.Start()
		started <- err
		if err == nil {
			command.Wait()
		}
	}()
	if err := <-started; err != nil {
		return nil, err
	}
	return &process{command, alive}, nil
}

// No cleanup runs when `go test` times out or is killed. Only some systems, Linux among them, have this field.
func endWithParent(command *exec.Cmd) {
	command.SysProcAttr = &syscall.SysProcAttr{}
	if signal := reflect.ValueOf(command.SysProcAttr).Elem().FieldByName("Pdeathsig"); signal.IsValid() {
		signal.SetInt(int64(syscall.SIGKILL))
	}
}

func (p *process) kill() {
	p.command.Process.Kill()
	<-p.alive.Done()
}
