// Reports each case of ktck as a subtest. Copy this file into a folder beside ktck.subject.yaml:
//
//	go test ./conformance -count=1 -timeout=0                        the tests of --quick
//	go test ./conformance -count=1 -run Ktck/produce/invalid-acks    all tests of the matching cases
package conformance

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"sync"
	"testing"
)

// project is the folder of ktck.subject.yaml.
const project = ".."

// A result is one test in ktck's CTRF report. A case has one for each value of its parameters.
type result struct{ Name, Status, Message, Trace string }

func TestKtck(t *testing.T) {
	var cases []struct{ ID string }
	if err := ktck(t, &cases, "list", "--json"); err != nil {
		t.Fatal(err)
	}

	// Go starts only the subtests that match its filter, and holds parallel ones until this function
	// returns. So ktck runs once, when all of them have added their ids.
	var selected []string
	results := sync.OnceValue(func() map[string][]result {
		if len(selected) == len(cases) {
			return run(t, "--quick")
		}
		return run(t, selected...)
	})
	for _, each := range cases {
		t.Run(each.ID, func(t *testing.T) {
			selected = append(selected, "--select="+each.ID)
			t.Parallel()
			report(t, results()[each.ID])
		})
	}
}

// run returns the results of "ktck run" by case. It fails t unless the whole run has passed.
func run(t *testing.T, selection ...string) map[string][]result {
	args := append([]string{"run", "--format=ctrf=-"}, selection...)
	if _, err := os.Stat(project + "/ktck.baseline.yaml"); err == nil {
		args = append(args, "--baseline=ktck.baseline.yaml")
	}
	var ctrf struct{ Results struct{ Tests []result } }
	if err := ktck(t, &ctrf, args...); err != nil {
		t.Error(err)
	}

	byCase := map[string][]result{}
	for _, each := range ctrf.Results.Tests {
		id, _, _ := strings.Cut(each.Name, "[")
		byCase[id] = append(byCase[id], each)
	}
	return byCase
}

// report fails t if one of the results has failed, and skips it if none has passed.
func report(t *testing.T, results []result) {
	skipReason, hasPassed := "not in this run", false
	for _, each := range results {
		switch each.Status {
		case "passed":
			hasPassed = true
		case "skipped":
			skipReason = each.Message
		default:
			t.Errorf("%s: %s\n%s", each.Name, each.Message, each.Trace)
		}
	}
	if !hasPassed && !t.Failed() {
		t.Skip(skipReason)
	}
}

// ktck runs the command, and decodes the JSON that it prints even if it exits with an error.
func ktck(t *testing.T, into any, args ...string) error {
	command := exec.Command("ktck", args...)
	command.Dir = project
	command.Stderr = t.Output()
	output, exitErr := command.Output()
	decodeErr := json.Unmarshal(output, into)
	if exitErr != nil {
		return fmt.Errorf("ktck %s: %w", args[0], exitErr)
	}
	return decodeErr
}
