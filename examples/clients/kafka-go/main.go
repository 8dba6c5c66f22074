// Connects segmentio/kafka-go with ktck. Each line of standard input is one operation; no operation waits for
// a broker.
package main

import (
	"context"
	"encoding/json"
	"os"
	"runtime/debug"
	"strings"
	"time"

	"github.com/segmentio/kafka-go"
)

type object = map[string]any

// The arguments of all operations. JSON matches the names without regard to case.
type arguments struct {
	Bootstrap, Topic, Group, Isolation, Reset, Compression                                  string
	RetryBackoffMs, MetadataMaxAgeMs, RequestTimeoutMs, DeliveryTimeoutMs, SessionTimeoutMs time.Duration
	Idempotent                                                                              bool
	Records                                                                                 []struct {
		Partition  *int
		Key, Value *string
		Headers    []header
		Timestamp  int64
	}
	Settings struct {
		GroupBalancer, Balancer string
		BatchSize               int
	}
}

// ktck draws one value of each.
var settings = object{
	"consumer": object{"groupBalancer": []string{"range", "roundrobin"}},
	"producer": object{"balancer": []string{"round-robin", "least-bytes"}, "batchSize": []int{100, 1}},
}

type header struct {
	Key   string  `json:"key"`
	Value *string `json:"value"`
}

const ms = time.Millisecond

var events = make(chan object, 100_000)

func text(bytes []byte) *string {
	if bytes == nil {
		return nil
	}
	converted := string(bytes)
	return &converted
}

func binary(text *string) []byte {
	if text == nil {
		return nil
	}
	return []byte(*text)
}

func deliver(record kafka.Message) {
	headers := []header{}
	for _, each := range record.Headers {
		headers = append(headers, header{each.Key, text(each.Value)})
	}
	events <- object{"event": "record", "partition": record.Partition, "offset": record.Offset, "key": text(record.Key),
		"value": text(record.Value), "headers": headers, "timestamp": record.Time.UnixMilli()}
}

// A Reader in a group has no seek and no pause, keeps its topics, and commits in ReadMessage.
func consume(args arguments) {
	dialer := *kafka.DefaultDialer
	if args.RequestTimeoutMs > 0 {
		dialer.Timeout = args.RequestTimeoutMs * ms
	}
	config := kafka.ReaderConfig{
		Brokers:                strings.Split(args.Bootstrap, ","),
		Dialer:                 &dialer,
		Topic:                  args.Topic,
		GroupID:                args.Group,
		MaxWait:                1500 * ms, // Also the timeout of a Fetch; the broker waits 1 s less.
		CommitInterval:         200 * ms,
		HeartbeatInterval:      300 * ms,
		SessionTimeout:         args.SessionTimeoutMs * ms,
		JoinGroupBackoff:       args.RetryBackoffMs * ms,
		ReadBackoffMin:         args.RetryBackoffMs * ms,
		WatchPartitionChanges:  true,
		PartitionWatchInterval: args.MetadataMaxAgeMs * ms,
	}
	if args.Isolation == "read_committed" {
		config.IsolationLevel = kafka.ReadCommitted
	}
	if args.Settings.GroupBalancer == "roundrobin" {
		config.GroupBalancers = []kafka.GroupBalancer{kafka.RoundRobinGroupBalancer{}}
	}
	if args.Reset == "latest" {
		config.StartOffset = kafka.LastOffset
	}
	for reader := kafka.NewReader(config); ; {
		if record, err := reader.ReadMessage(context.Background()); err != nil {
			events <- object{"event": "error", "message": err.Error()}
		} else {
			deliver(record)
		}
	}
}

var producer *kafka.Writer

var codecs = map[string]kafka.Compression{"gzip": kafka.Gzip, "snappy": kafka.Snappy, "lz4": kafka.Lz4, "zstd": kafka.Zstd}

func openProducer(args arguments) {
	// The library renews its metadata only by age, never after an error. So the age stays within its default.
	metadataTTL := min(args.MetadataMaxAgeMs*ms, 6*time.Second)
	var balancer kafka.Balancer = &kafka.RoundRobin{}
	if args.Settings.Balancer == "least-bytes" {
		balancer = &kafka.LeastBytes{}
	}
	partitionOf := func(record kafka.Message, partitions ...int) int {
		if record.Partition >= 0 {
			return record.Partition
		}
		return balancer.Balance(record, partitions...)
	}
	producer = &kafka.Writer{
		Addr:            kafka.TCP(strings.Split(args.Bootstrap, ",")...),
		Transport:       &kafka.Transport{MetadataTTL: metadataTTL},
		Balancer:        kafka.BalancerFunc(partitionOf),
		BatchSize:       args.Settings.BatchSize,
		RequiredAcks:    kafka.RequireAll,
		Compression:     codecs[args.Compression],
		BatchTimeout:    5 * ms,
		ReadTimeout:     args.RequestTimeoutMs * ms,
		WriteTimeout:    args.RequestTimeoutMs * ms,
		WriteBackoffMin: args.RetryBackoffMs * ms,
		WriteBackoffMax: args.RetryBackoffMs * ms,
		MaxAttempts:     int(args.DeliveryTimeoutMs / args.RetryBackoffMs), // The library counts attempts.
		Async:           true,
		Completion:      complete,
	}
}

func complete(records []kafka.Message, err error) {
	for _, record := range records {
		if err != nil {
			events <- object{"event": "failed", "value": text(record.Value), "message": err.Error()}
		} else {
			events <- object{"event": "sent", "value": text(record.Value), "offset": record.Offset}
		}
	}
}

func send(args arguments) {
	var records []kafka.Message
	for _, each := range args.Records {
		record := kafka.Message{Topic: args.Topic, Partition: -1, Key: binary(each.Key), Value: binary(each.Value)}
		if each.Partition != nil {
			record.Partition = *each.Partition
		}
		for _, header := range each.Headers {
			record.Headers = append(record.Headers, kafka.Header{Key: header.Key, Value: binary(header.Value)})
		}
		if each.Timestamp > 0 {
			record.Time = time.UnixMilli(each.Timestamp)
		}
		records = append(records, record)
	}
	if err := producer.WriteMessages(context.Background(), records...); err != nil {
		complete(records, err)
	}
}

// The calls of a producer may block, so they run on one other goroutine, in their order.
var work = make(chan func(), 100)

func perform(operation string, args arguments) (kind string, answer object) {
	switch operation {
	case "hello":
		operations := []string{"consumer.open", "producer.open", "producer.send", "events"}
		features := []string{"keys", "headers", "timestamps", "tombstones", "compression", "start-latest", "consumer-timeouts", "partitioner"}
		return "ok", object{"protocol": 1, "name": "kafka-go", "version": version(), "operations": operations, "features": features, "settings": settings}
	case "consumer.open":
		if args.Reset == "none" {
			return "unsupported", object{"feature": "reset none", "reason": "below the log it always continues at the first offset"}
		}
		go consume(args)
	case "producer.open":
		if args.Idempotent {
			return "unsupported", object{"feature": "idempotence", "reason": "its Writer has no producer id"}
		}
		openProducer(args)
	case "producer.send":
		work <- func() { send(args) }
	case "events":
		taken := []object{}
		for len(events) > 0 {
			taken = append(taken, <-events)
		}
		return "ok", object{"events": taken}
	}
	return "ok", object{}
}

func main() {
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
		kind, answer := perform(request.Operation, request.Args)
		_ = json.NewEncoder(os.Stdout).Encode(object{"id": request.ID, kind: answer})
	}
}

func version() string {
	build, _ := debug.ReadBuildInfo()
	for _, module := range build.Deps {
		if module.Path == "github.com/segmentio/kafka-go" {
			return strings.TrimPrefix(module.Version, "v")
		}
	}
	return "unknown"
}
