// Connects sarama with ktck. Each line of standard input is one operation; no operation waits for a broker.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"os"
	"runtime/debug"
	"strings"
	"sync/atomic"
	"time"

	"github.com/IBM/sarama"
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
	Settings struct {
		Strategy, Partitioner string
		FetchBytes            int32
		FlushMs               *time.Duration
	}
}

// ktck draws one value of each.
var settings = object{
	"consumer": object{"strategy": []string{"range", "roundrobin", "sticky"}, "fetchBytes": []int{1 << 20, 100}},
	"producer": object{"partitioner": []string{"hash", "round-robin"}, "flushMs": []int{0, 5, 100}},
}

var strategies = map[string]sarama.BalanceStrategy{
	"range": sarama.NewBalanceStrategyRange(), "roundrobin": sarama.NewBalanceStrategyRoundRobin(), "sticky": sarama.NewBalanceStrategySticky(),
}

type header struct {
	Key   string  `json:"key"`
	Value *string `json:"value"`
}

const ms = time.Millisecond

var events = make(chan object, 100_000)

func report(event string, err error) {
	if err != nil {
		events <- object{"event": event, "message": err.Error()}
	}
}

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

func deliver(record *sarama.ConsumerMessage) {
	headers := []header{}
	for _, each := range record.Headers {
		headers = append(headers, header{string(each.Key), text(each.Value)})
	}
	events <- object{"event": "record", "partition": record.Partition, "offset": record.Offset, "key": text(record.Key),
		"value": text(record.Value), "headers": headers, "timestamp": record.Timestamp.UnixMilli()}
}

func common(args arguments) *sarama.Config {
	config := sarama.NewConfig()
	config.Version = sarama.MaxVersion
	config.Metadata.Full = false
	config.Metadata.Retry.Backoff = args.RetryBackoffMs * ms
	config.Metadata.RefreshFrequency = args.MetadataMaxAgeMs * ms
	if args.RequestTimeoutMs > 0 {
		config.Net.ReadTimeout = args.RequestTimeoutMs * ms
	}
	return config
}

var group sarama.ConsumerGroup
var current atomic.Pointer[sarama.ConsumerGroupSession]
var unsubscribe func()
var backoff time.Duration

type handler struct{}

func (handler) Setup(session sarama.ConsumerGroupSession) error {
	current.Store(&session)
	return nil
}
func (handler) Cleanup(sarama.ConsumerGroupSession) error {
	current.Store(nil)
	return nil
}
func (handler) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for record := range claim.Messages() {
		deliver(record)
		session.MarkMessage(record, "")
	}
	return nil
}

func openConsumer(args arguments) (err error) {
	config := common(args)
	config.Consumer.Return.Errors = true
	config.Consumer.MaxWaitTime = 200 * ms
	config.Consumer.Retry.Backoff = args.RetryBackoffMs * ms
	config.Consumer.Offsets.AutoCommit.Interval = 200 * ms
	config.Consumer.Group.Heartbeat.Interval = 300 * ms
	config.Consumer.Group.Rebalance.Retry.Backoff = args.RetryBackoffMs * ms
	config.Consumer.Group.ResetInvalidOffsets = args.Reset != "none"
	if args.Reset != "latest" {
		config.Consumer.Offsets.Initial = sarama.OffsetOldest
	}
	if strategy := strategies[args.Settings.Strategy]; strategy != nil {
		config.Consumer.Group.Rebalance.GroupStrategies = []sarama.BalanceStrategy{strategy}
	}
	if args.Settings.FetchBytes > 0 {
		config.Consumer.Fetch.Default = args.Settings.FetchBytes
	}
	if args.SessionTimeoutMs > 0 {
		config.Consumer.Group.Session.Timeout = args.SessionTimeoutMs * ms
	}
	if args.Isolation == "read_committed" {
		config.Consumer.IsolationLevel = sarama.ReadCommitted
	}
	group, err = sarama.NewConsumerGroup(strings.Split(args.Bootstrap, ","), args.Group, config)
	if err != nil {
		return err
	}
	go func() {
		for err := range group.Errors() {
			report("error", err)
		}
	}()
	backoff = args.RetryBackoffMs * ms
	subscribe([]string{args.Topic})
	return nil
}

func subscribe(topics []string) {
	subscribed, cancel := context.WithCancel(context.Background())
	unsubscribe = cancel
	go func() {
		for subscribed.Err() == nil { // Each rebalance ends a session without an error.
			if err := group.Consume(subscribed, topics, handler{}); err != nil && subscribed.Err() == nil {
				report("error", err) // The next call of Consume joins the group again.
				time.Sleep(backoff)
			}
		}
	}()
}

// A member of a group has no seek: ResetOffset changes only what it commits. Commit returns nothing, and a
// failure arrives at Errors.
func call(operation string, args arguments) error {
	session := current.Load()
	switch {
	case group == nil, operation == "consumer.commit" && session == nil:
		return errors.New("the consumer has no session")
	case operation == "consumer.pause":
		group.PauseAll()
	case operation == "consumer.resume":
		group.ResumeAll()
	case operation == "consumer.commit":
		(*session).Commit()
	default:
		unsubscribe()
		subscribe(args.Topics)
	}
	return nil
}

var producer sarama.AsyncProducer

var codecs = map[string]sarama.CompressionCodec{
	"gzip": sarama.CompressionGZIP, "snappy": sarama.CompressionSnappy, "lz4": sarama.CompressionLZ4, "zstd": sarama.CompressionZSTD,
}

// A record goes to its own partition if it has one, and otherwise to that which a partitioner of the library
// chooses.
type partitioner struct{ sarama.Partitioner }

func (p partitioner) MessageRequiresConsistency(record *sarama.ProducerMessage) bool {
	return record.Partition >= 0 || record.Key != nil
}

func (p partitioner) Partition(record *sarama.ProducerMessage, count int32) (int32, error) {
	if record.Partition >= 0 {
		return record.Partition, nil
	}
	return p.Partitioner.Partition(record, count)
}

func openProducer(args arguments) (err error) {
	config := common(args)
	config.Producer.RequiredAcks = sarama.WaitForAll
	config.Producer.Compression = codecs[args.Compression]
	config.Producer.Partitioner = func(topic string) sarama.Partitioner {
		if args.Settings.Partitioner == "round-robin" {
			return partitioner{sarama.NewRoundRobinPartitioner(topic)}
		}
		return partitioner{sarama.NewHashPartitioner(topic)}
	}
	config.Producer.Return.Successes = true
	config.Producer.Flush.Frequency = 5 * ms
	if args.Settings.FlushMs != nil {
		config.Producer.Flush.Frequency = *args.Settings.FlushMs * ms
	}
	config.Producer.Retry.Backoff = args.RetryBackoffMs * ms
	config.Producer.Retry.Max = int(args.DeliveryTimeoutMs / args.RetryBackoffMs) // The library counts attempts.
	config.Producer.Idempotent = args.Idempotent
	config.Producer.Transaction.ID = args.TransactionalID
	if args.Idempotent {
		config.Net.MaxOpenRequests = 1
	}
	opened, err := sarama.NewAsyncProducer(strings.Split(args.Bootstrap, ","), config)
	if err != nil {
		return err
	}
	producer = opened
	go func() {
		for {
			select {
			case sent := <-opened.Successes():
				events <- object{"event": "sent", "value": sent.Metadata, "offset": sent.Offset, "timestamp": max(-1, sent.Timestamp.UnixMilli())}
			case failed := <-opened.Errors():
				events <- object{"event": "failed", "value": failed.Msg.Metadata, "message": failed.Err.Error()}
			}
		}
	}()
	return nil
}

func send(args arguments) {
	for _, each := range args.Records {
		record := &sarama.ProducerMessage{Topic: args.Topic, Partition: -1, Metadata: each.Value, Value: sarama.ByteEncoder(binary(each.Value))}
		if each.Partition != nil {
			record.Partition = *each.Partition
		}
		if each.Key != nil {
			record.Key = sarama.ByteEncoder(*each.Key)
		}
		for _, header := range each.Headers {
			record.Headers = append(record.Headers, sarama.RecordHeader{Key: []byte(header.Key), Value: binary(header.Value)})
		}
		if each.Timestamp > 0 {
			record.Timestamp = time.UnixMilli(each.Timestamp)
		}
		if producer != nil {
			producer.Input() <- record
		}
	}
}

func transaction(action string) error {
	if producer == nil {
		return errors.New("the producer did not start")
	}
	return map[string]func() error{"begin": producer.BeginTxn, "commit": producer.CommitTxn, "abort": producer.AbortTxn}[action]()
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
			operations := []string{"consumer.open", "consumer.pause", "consumer.resume", "consumer.commit", "consumer.subscribe",
				"producer.open", "producer.send", "producer.transaction", "events"}
			features := []string{"keys", "headers", "timestamps", "tombstones", "compression", "reset-latest", "consumer-timeouts", "partitioner"}
			ok = object{"protocol": 1, "name": "sarama", "version": version(), "operations": operations, "features": features, "settings": settings}
		case "consumer.open":
			work <- func() { report("ended", openConsumer(args)) }
		case "consumer.pause", "consumer.resume", "consumer.commit", "consumer.subscribe":
			work <- func() {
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
		if module.Path == "github.com/IBM/sarama" {
			return strings.TrimPrefix(module.Version, "v")
		}
	}
	return "unknown"
}
