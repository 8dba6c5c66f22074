// Package member has what the members in Go share: their arguments, their output, and the end of standard
// input as the request to leave.
package member

import (
	"context"
	"fmt"
	"io"
	"log"
	"os"
	"time"
)

// Arguments of a member. Instance is empty for a dynamic one.
type Arguments struct{ Server, Topic, Group, Instance string }

// SessionTimeout of a static member is longer than the slowest client needs to start: it keeps its
// partitions.
func (arguments Arguments) SessionTimeout() time.Duration {
	if arguments.Instance != "" {
		return 45 * time.Second
	}
	return 6 * time.Second
}

// Read returns the arguments of the process.
func Read() Arguments {
	arguments := Arguments{Server: os.Args[1], Topic: os.Args[2], Group: os.Args[3]}
	if len(os.Args) > 4 {
		arguments.Instance = os.Args[4]
	}
	return arguments
}

// Show prints one record, as tests/group-clients/running-member.ts reads it.
func Show(partition int32, offset int64, value []byte) {
	fmt.Printf("%d %d %s\n", partition, offset, value)
}

// UntilAskedToLeave is done when standard input ends.
func UntilAskedToLeave() context.Context {
	ctx, leave := context.WithCancel(context.Background())
	go func() {
		_, _ = io.Copy(io.Discard, os.Stdin)
		leave()
	}()
	return ctx
}

// Must ends the process with the error, if there is one.
func Must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
