package switching

import (
	"fmt"
	"os/exec"
	"testing"
)

func TestTheProgramSetsGetsAndTellsErrorsApart(t *testing.T) {
	for start, endpoints := range map[string][]string{
		"set /foo bar\nget /foo bar\n":             {startMember(t).url()},
		"2 endpoints failed\n2 endpoints failed\n": {"http://" + freeAddress(), "http://" + freeAddress()},
		"not etcd\nnot etcd\n":                     {serve(t, answer(200, "<html>"))},
	} {
		// On a busy machine, the program's header timeout of a second can pass.
		eventually(t, func() error {
			output, err := exec.Command(*program, endpoints...).CombinedOutput()
			if string(output) != start+"canceled\ntoo late\n" {
				return fmt.Errorf("for %q, the program has printed %q", start, output)
			}
			return err
		})
	}
}
