// Connects franz-go with ktck. Each line of standard input is one operation; no operation waits for a broker.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"os"
	"runtime/debug"
	"strings"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

type object = map[string]any

// The arguments of all operations. JSON matches the names without regard to case.
type arguments struct {
	Bootstrap, Topic, Group, Isolation, Reset, Compression, TransactionalID, Action         string
	RetryBackoffMs, MetadataMaxAgeMs, RequestTimeoutMs, DeliveryTimeoutMs, SessionTimeoutMs time.Duration
	Topics                                                                                  []string
	Idempotent                                                                              bool
	Records                                                                                 []struct {
		Partition  *int32
		Key, Value *string
		Headers    []header
		Timestamp  int64
	}
	Offsets []struct {
		Partition int32
		Offset    int64
	}
	Settings struct {
		Balancer, Partitioner  string
		FetchMaxPartitionBytes int32
		LingerMs               *time.Duration
	}
}

// ktck draws one value of each.
var settings = object{
	"consumer": object{"balancer": []string{"cooperative-sticky", "sticky", "range", "roundrobin"}, "fetchMaxPartitionBytes": []int{1 << 20, 100}},
	"producer": object{"partitioner": []string{"uniform-bytes", "sticky", "round-robin"}, "lingerMs": []int{0, 10, 100}},
}

var balancers = map[string]kgo.GroupBalancer{
	"cooperative-sticky": kgo.CooperativeStickyBalancer(), "sticky": kgo.StickyBalancer(), "range": kgo.RangeBalancer(), "roundrobin": kgo.RoundRobinBalancer(),
}

type header struct {
	Key   string  `json:"key"`
	Value *string `json:"value"`
}

const ms = time.Millisecond

var events = make(chan object, 100_000)

func report(event string, err error) {
	if err != nil {
		var loss *kgo.ErrDataLoss
		events <- object{"event": event, "message": err.Error(), "dataLoss": errors.As(err, &loss)}
	}
}

var timestampTypes = map[int8]string{-1: "NoTimestampType", 0: "CreateTime", 1: "LogAppendTime"}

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

func deliver(record *kgo.Record) {
	headers := []header{}
	for _, each := range record.Headers {
		headers = append(headers, header{each.Key, text(each.Value)})
	}
	events <- object{"event": "record", "partition": record.Partition, "offset": record.Offset, "key": text(record.Key),
		"value": text(record.Value), "headers": headers, "timestamp": record.Timestamp.UnixMilli(),
		"timestampType": timestampTypes[record.Attrs.TimestampType()]}
}

func common(args arguments) []kgo.Opt {
	return []kgo.Opt{
		kgo.SeedBrokers(strings.Split(args.Bootstrap, ",")...),
		kgo.RetryBackoffFn(func(int) time.Duration { return args.RetryBackoffMs * ms }),
		kgo.MetadataMinAge(args.RetryBackoffMs * ms),
		kgo.MetadataMaxAge(args.MetadataMaxAgeMs * ms),
	}
}

var consumer *kgo.Client
var topic string

func openConsumer(args arguments) (err error) {
	topic = args.Topic
	resets := map[string]kgo.Offset{"earliest": kgo.NewOffset().AtStart(), "latest": kgo.NewOffset().AtEnd(), "none": kgo.NoResetOffset()}
	options := append(common(args), kgo.ConsumeTopics(args.Topic), kgo.ConsumerGroup(args.Group), kgo.ConsumeResetOffset(resets[args.Reset]),
		kgo.AutoCommitInterval(200*ms), kgo.HeartbeatInterval(300*ms), kgo.FetchMaxWait(200*ms),
		kgo.OnPartitionsAssigned(setAssigned(true)), kgo.OnPartitionsLost(setAssigned(false)), kgo.OnPartitionsRevoked(revoked))
	if args.Isolation == "read_committed" {
		options = append(options, kgo.FetchIsolationLevel(kgo.ReadCommitted()))
	}
	if balancer := balancers[args.Settings.Balancer]; balancer != nil {
		options = append(options, kgo.Balancers(balancer))
	}
	if args.Settings.FetchMaxPartitionBytes > 0 {
		options = append(options, kgo.FetchMaxPartitionBytes(args.Settings.FetchMaxPartitionBytes))
	}
	if args.SessionTimeoutMs > 0 {
		options = append(options, kgo.SessionTimeout(args.SessionTimeoutMs*ms))
	}
	if args.RequestTimeoutMs > 0 {
		options = append(options, kgo.RequestTimeoutOverhead(args.RequestTimeoutMs*ms))
	}
	if consumer, err = kgo.NewClient(options...); err == nil {
		go consume()
	}
	return err
}

// The calls to a consumer run between its polls.
var calls = make(chan func(), 100)

func consume() {
	for {
		limited, release := context.WithTimeout(context.Background(), 100*ms)
		fetches := consumer.PollFetches(limited)
		fetches.EachError(func(topic string, _ int32, err error) {
			if topic != "" || err != limited.Err() {
				report("error", err)
			}
		})
		release()
		fetches.EachRecord(deliver)
		for len(calls) > 0 {
			(<-calls)()
		}
	}
}

// SetOffsets ignores a partition that the member does not have, and must not run beside a revocation.
var assignment sync.Mutex
var assigned = map[int32]bool{}

func setAssigned(isAssigned bool) func(context.Context, *kgo.Client, map[string][]int32) {
	return func(_ context.Context, _ *kgo.Client, partitions map[string][]int32) {
		assignment.Lock()
		defer assignment.Unlock()
		for _, partition := range partitions[topic] {
			assigned[partition] = isAssigned
		}
	}
}

// This replaces the callback of the library, so it has to commit too. A failure means that the group has gone
// on without this member.
func revoked(session context.Context, client *kgo.Client, partitions map[string][]int32) {
	setAssigned(false)(session, client, partitions)
	_ = client.CommitUncommittedOffsets(context.Background())
}

func seek(args arguments) error {
	assignment.Lock()
	defer assignment.Unlock()
	offsets := map[int32]kgo.EpochOffset{}
	for _, each := range args.Offsets {
		if !assigned[each.Partition] {
			return errors.New("the partition is not assigned")
		}
		offsets[each.Partition] = kgo.EpochOffset{Epoch: -1, Offset: each.Offset}
	}
	consumer.SetOffsets(map[string]map[int32]kgo.EpochOffset{topic: offsets})
	return nil
}

func call(operation string, args arguments) error {
	switch operation {
	case "consumer.seek":
		return seek(args)
	case "consumer.pause":
		consumer.PauseFetchTopics(topic)
	case "consumer.resume":
		consumer.ResumeFetchTopics(topic)
	case "consumer.commit":
		return consumer.CommitUncommittedOffsets(context.Background())
	default:
		consumer.AddConsumeTopics(args.Topics...)
	}
	return nil
}

var producer *kgo.Client

// The option RecordDeliveryTimeout counts from the timestamp of a record, which can be old. So each record
// gets a context with this timeout.
var deliveryTimeout time.Duration

var codecs = map[string]kgo.CompressionCodec{
	"gzip": kgo.GzipCompression(), "snappy": kgo.SnappyCompression(), "lz4": kgo.Lz4Compression(), "zstd": kgo.ZstdCompression(),
}

var uniformBytes = kgo.UniformBytesPartitioner(64<<10, true, true, nil)
var partitioners = map[string]kgo.Partitioner{
	"": uniformBytes, "uniform-bytes": uniformBytes, "sticky": kgo.StickyKeyPartitioner(nil), "round-robin": kgo.RoundRobinPartitioner(),
}

// A record goes to its own partition if it has one, and otherwise to that which a partitioner of the library
// chooses.
type partitioner struct{ kgo.Partitioner }
type topicPartitioner struct{ kgo.TopicPartitioner }

func (p partitioner) ForTopic(topic string) kgo.TopicPartitioner {
	return topicPartitioner{p.Partitioner.ForTopic(topic)}
}

func (p topicPartitioner) RequiresConsistency(record *kgo.Record) bool {
	return record.Partition >= 0 || p.TopicPartitioner.RequiresConsistency(record)
}

func (p topicPartitioner) PartitionByBackup(record *kgo.Record, count int, backup kgo.TopicBackupIter) int {
	if record.Partition >= 0 {
		return int(record.Partition)
	}
	if inner, usesBackup := p.TopicPartitioner.(kgo.TopicBackupPartitioner); usesBackup {
		return inner.PartitionByBackup(record, count, backup)
	}
	return p.Partition(record, count)
}

func openProducer(args arguments) (err error) {
	deliveryTimeout = args.DeliveryTimeoutMs * ms
	options := append(common(args), kgo.RecordPartitioner(partitioner{partitioners[args.Settings.Partitioner]}),
		kgo.ProduceRequestTimeout(args.RequestTimeoutMs*ms/2), kgo.RequestTimeoutOverhead(args.RequestTimeoutMs*ms/2))
	if args.Compression != "" {
		options = append(options, kgo.ProducerBatchCompression(codecs[args.Compression]))
	}
	if args.Settings.LingerMs != nil {
		options = append(options, kgo.ProducerLinger(*args.Settings.LingerMs*ms))
	}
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
		record := &kgo.Record{Topic: args.Topic, Partition: -1, Key: binary(each.Key), Value: binary(each.Value)}
		if each.Partition != nil {
			record.Partition = *each.Partition
		}
		for _, header := range each.Headers {
			record.Headers = append(record.Headers, kgo.RecordHeader{Key: header.Key, Value: binary(header.Value)})
		}
		if each.Timestamp > 0 {
			record.Timestamp = time.UnixMilli(each.Timestamp)
		}
		limited, release := context.WithTimeout(context.Background(), deliveryTimeout)
		producer.Produce(limited, record, func(record *kgo.Record, err error) {
			release()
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
	// The calls of the library may block, so they run on one other goroutine, in their order.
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
			operations := []string{"consumer.open", "consumer.seek", "consumer.pause", "consumer.resume", "consumer.commit", "consumer.subscribe",
				"producer.open", "producer.send", "producer.transaction", "events"}
			features := []string{"keys", "headers", "timestamps", "timestamp-types", "tombstones", "compression", "reset-latest", "consumer-timeouts", "partitioner"}
			ok = object{"protocol": 1, "name": "franz-go", "version": version(), "operations": operations, "features": features, "settings": settings}
		case "consumer.open":
			work <- func() { report("ended", openConsumer(args)) }
		case "consumer.seek", "consumer.pause", "consumer.resume", "consumer.commit", "consumer.subscribe":
			calls <- func() {
				if err := call(request.Operation, args); err != nil {
					report("refused", err)
				} else {
					events <- object{"event": "done"}
				}
			}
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
