// Connects franz-go with ktck. Each line of standard input is one operation; no operation waits for a broker.
package main

import (
	"context"
	"encoding/json"
	"os"
	"runtime/debug"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

type object = map[string]any

// The arguments of all operations. JSON matches the names without regard to case.
type arguments struct {
	Bootstrap, Topic, Group, Isolation, Reset, TransactionalID, Action    string
	RetryBackoffMs, MetadataMaxAgeMs, RequestTimeoutMs, DeliveryTimeoutMs time.Duration
	Idempotent                                                            bool
	Records                                                               []struct {
		Partition int32
		Value     string
	}
}

const ms = time.Millisecond

var events = make(chan object, 100_000)

func report(event string, err error) {
	if err != nil {
		events <- object{"event": event, "message": err.Error()}
	}
}

func deliver(partition int32, offset int64, bytes []byte) {
	var value any
	if bytes != nil {
		value = string(bytes)
	}
	events <- object{"event": "record", "partition": partition, "offset": offset, "value": value}
}

func common(args arguments) []kgo.Opt {
	return []kgo.Opt{
		kgo.SeedBrokers(strings.Split(args.Bootstrap, ",")...),
		kgo.RetryBackoffFn(func(int) time.Duration { return args.RetryBackoffMs * ms }),
		kgo.MetadataMinAge(args.RetryBackoffMs * ms),
		kgo.MetadataMaxAge(args.MetadataMaxAgeMs * ms),
	}
}

func consume(args arguments) error {
	options := append(common(args), kgo.ConsumeTopics(args.Topic), kgo.ConsumerGroup(args.Group),
		kgo.AutoCommitInterval(200*ms), kgo.HeartbeatInterval(300*ms), kgo.FetchMaxWait(200*ms))
	if args.Isolation == "read_committed" {
		options = append(options, kgo.FetchIsolationLevel(kgo.ReadCommitted()))
	}
	if args.Reset == "none" {
		options = append(options, kgo.ConsumeResetOffset(kgo.NoResetOffset()))
	}
	client, err := kgo.NewClient(options...)
	for err == nil {
		fetches := client.PollFetches(context.Background())
		fetches.EachError(func(_ string, _ int32, err error) { report("error", err) })
		fetches.EachRecord(func(record *kgo.Record) { deliver(record.Partition, record.Offset, record.Value) })
	}
	return err
}

var producer *kgo.Client

func openProducer(args arguments) (err error) {
	options := append(common(args), kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.RecordDeliveryTimeout(args.DeliveryTimeoutMs*ms),
		kgo.ProduceRequestTimeout(args.RequestTimeoutMs*ms/2), kgo.RequestTimeoutOverhead(args.RequestTimeoutMs*ms/2))
	if !args.Idempotent {
		options = append(options, kgo.DisableIdempotentWrite())
	}
	if args.TransactionalID != "" {
		options = append(options, kgo.TransactionalID(args.TransactionalID))
	}
	producer, err = kgo.NewClient(options...)
	return err
}

func send(args arguments) {
	for _, each := range args.Records {
		record := &kgo.Record{Topic: args.Topic, Partition: each.Partition, Value: []byte(each.Value)}
		producer.Produce(context.Background(), record, func(record *kgo.Record, err error) {
			if err != nil {
				events <- object{"event": "failed", "value": each.Value, "message": err.Error()}
			} else {
				events <- object{"event": "sent", "value": each.Value, "offset": record.Offset}
			}
		})
	}
}

func transaction(action string) error {
	if action == "begin" {
		return producer.BeginTransaction()
	}
	return producer.EndTransaction(context.Background(), action == "commit")
}

func main() {
	// The calls of a producer may block, so they run on one other goroutine, in their order.
	work := make(chan func(), 100)
	go func() {
		for next := range work {
			next()
		}
	}()
	for input := json.NewDecoder(os.Stdin); ; {
		var request struct {
			ID        int
			Operation string
			Args      arguments
		}
		if input.Decode(&request) != nil {
			return
		}
		ok := object{}
		switch args := request.Args; request.Operation {
		case "hello":
			operations := []string{"consumer.open", "producer.open", "producer.send", "producer.transaction", "events"}
			ok = object{"protocol": 1, "name": "franz-go", "version": version(), "operations": operations}
		case "consumer.open":
			go func() { report("ended", consume(args)) }()
		case "producer.open":
			work <- func() { report("ended", openProducer(args)) }
		case "producer.send":
			work <- func() { send(args) }
		case "producer.transaction":
			work <- func() {
				if err := transaction(args.Action); err != nil {
					report("error", err)
				} else {
					events <- object{"event": "done"}
				}
			}
		case "events":
			taken := []object{}
			for len(events) > 0 {
				taken = append(taken, <-events)
			}
			ok = object{"events": taken}
		}
		_ = json.NewEncoder(os.Stdout).Encode(object{"id": request.ID, "ok": ok})
	}
}

func version() string {
	build, _ := debug.ReadBuildInfo()
	for _, module := range build.Deps {
		if module.Path == "github.com/twmb/franz-go" {
			return strings.TrimPrefix(module.Version, "v")
		}
	}
	return "unknown"
}
