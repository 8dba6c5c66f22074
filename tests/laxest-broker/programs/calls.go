// The calls of the Go clients: calls CLIENT SERVER OWN. ../workloads.ts says what they print.
package main

import (
	"context"
	"encoding/json"
	"fmt"
	"log"
	"os"
	"time"

	"github.com/IBM/sarama"
	"github.com/segmentio/kafka-go"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
)

const someTime = 1_700_000_002_500

var server, own = os.Args[2], os.Args[3]
var ctx = context.Background()
var long, longer = "7200000000000", "9000000000000"

func main() {
	map[string]func(){"franz-go": withFranz, "sarama": withSarama, "kafka-go": withKafkaGo}[os.Args[1]]()
}

func must[Value any](value Value, err error) Value {
	if err != nil {
		log.Fatal("error: ", err)
	}
	return value
}

// Returns a function that prints the result of the call with this name.
func show(name string) func(any, error) {
	return func(result any, err error) {
		if err != nil {
			result = map[string]string{"failure": err.Error()}
		}
		fmt.Println(name, string(must(json.Marshal(result))))
	}
}

func withFranz() {
	client := must(kgo.NewClient(kgo.SeedBrokers(server), kgo.MetadataMinAge(50*time.Millisecond)))
	admin := kadm.NewClient(client)
	orders := kadm.TopicsSet{"orders": {1: {}}}
	first := kadm.Offsets{own: {0: {Topic: own, At: 1, LeaderEpoch: -1}}}
	show("describeCluster")(admin.BrokerMetadata(ctx))
	show("listTopics")(admin.ListTopics(ctx))
	show("describeConfigs")(admin.DescribeTopicConfigs(ctx, "orders"))
	show("earliestOffsets")(admin.ListStartOffsets(ctx, "orders"))
	show("latestOffsets")(admin.ListCommittedOffsets(ctx, "orders"))
	show("offsetsForTime")(admin.ListOffsetsAfterMilli(ctx, someTime, "orders"))
	show("maxTimestamp")(admin.ListMaxTimestampOffsets(ctx, "orders"))
	show("listGroups")(admin.ListGroups(ctx))
	show("describeGroups")(admin.DescribeGroups(ctx, "readers"))
	show("describeConsumerGroups")(admin.DescribeConsumerGroups(ctx, "members"))
	show("groupOffsets")(admin.FetchOffsets(ctx, "readers"))
	lags, err := admin.Lag(ctx, "readers")
	show("lag")(lags["readers"].Lag.TotalByTopic(), err)
	show("listTransactions")(admin.ListTransactions(ctx, nil, nil))
	show("describeTransactions")(admin.DescribeTransactions(ctx, "writer"))
	show("describeProducers")(admin.DescribeProducers(ctx, orders))
	show("describeLogDirs")(admin.DescribeAllLogDirs(ctx, kadm.TopicsSet{"orders": {0: {}}}))
	show("createTopics")(admin.CreateTopic(ctx, 1, 1, map[string]*string{"retention.ms": &long}, own))
	record, err := client.ProduceSync(ctx, &kgo.Record{Topic: own, Timestamp: time.UnixMilli(someTime)}).First()
	show("produce")(map[string]int64{"offset": record.Offset, "timestamp": record.Timestamp.UnixMilli()}, err)
	show("createPartitions")(admin.UpdatePartitions(ctx, 2, own))
	show("alterConfigs")(admin.AlterTopicConfigs(ctx, []kadm.AlterConfig{{Name: "retention.ms", Value: &longer}}, own))
	show("deleteRecords")(admin.DeleteRecords(ctx, first))
	show("alterGroupOffsets")(admin.CommitOffsets(ctx, own, first))
	show("deleteGroups")(admin.DeleteGroups(ctx, own))
	show("deleteTopics")(admin.DeleteTopics(ctx, own))
}

func withSarama() {
	config := sarama.NewConfig()
	config.Producer.Return.Successes = true
	client := must(sarama.NewClient([]string{server}, config))
	admin := must(sarama.NewClusterAdminFromClient(client))
	offsets := func(time int64) (any, error) {
		return admin.ListOffsets(map[string]map[int32]int64{"orders": {0: time, 1: time}}, nil)
	}
	brokers, controller, err := admin.DescribeCluster()
	show("describeCluster")(map[string]int{"brokers": len(brokers), "controller": int(controller)}, err)
	show("listTopics")(admin.ListTopics())
	show("describeTopics")(admin.DescribeTopics([]string{"orders"}))
	show("describeConfigs")(admin.DescribeConfig(sarama.ConfigResource{Type: sarama.TopicResource, Name: "orders"}))
	show("earliestOffsets")(offsets(sarama.OffsetOldest))
	show("latestOffsets")(offsets(sarama.OffsetNewest))
	show("offsetsForTime")(offsets(someTime))
	show("listGroups")(admin.ListConsumerGroups())
	show("describeGroups")(admin.DescribeConsumerGroups([]string{"readers"}))
	committed, err := admin.ListConsumerGroupOffsets("readers", nil)
	if err != nil {
		committed = &sarama.OffsetFetchResponse{}
	}
	show("groupOffsets")(committed.GetBlock("orders", 0), err)
	detail := sarama.TopicDetail{NumPartitions: 1, ReplicationFactor: 1, ConfigEntries: map[string]*string{"retention.ms": &long}}
	show("createTopics")(nil, admin.CreateTopic(own, &detail, false))
	_, offset, err := must(sarama.NewSyncProducerFromClient(client)).SendMessage(&sarama.ProducerMessage{Topic: own})
	show("produce")(offset, err)
	show("createPartitions")(nil, admin.CreatePartitions(own, 2, nil, false))
	change := map[string]sarama.IncrementalAlterConfigsEntry{"retention.ms": {Value: &longer}}
	show("alterConfigs")(nil, admin.IncrementalAlterConfig(sarama.TopicResource, own, change, false))
	show("deleteRecords")(nil, admin.DeleteRecords(own, map[int32]int64{0: 1}))
	show("deleteTopics")(nil, admin.DeleteTopic(own))
}

func withKafkaGo() {
	client := kafka.Client{Addr: kafka.TCP(server), Timeout: 10 * time.Second, Transport: &kafka.Transport{MetadataTTL: 200 * time.Millisecond}}
	offsets := func(requests ...kafka.OffsetRequest) (any, error) {
		return client.ListOffsets(ctx, &kafka.ListOffsetsRequest{Topics: map[string][]kafka.OffsetRequest{"orders": requests}})
	}
	show("describeTopics")(client.Metadata(ctx, &kafka.MetadataRequest{Topics: []string{"orders"}}))
	resources := []kafka.DescribeConfigRequestResource{{ResourceType: kafka.ResourceTypeTopic, ResourceName: "orders"}}
	show("describeConfigs")(client.DescribeConfigs(ctx, &kafka.DescribeConfigsRequest{Resources: resources}))
	show("earliestOffsets")(offsets(kafka.FirstOffsetOf(0), kafka.FirstOffsetOf(1)))
	show("latestOffsets")(offsets(kafka.LastOffsetOf(0), kafka.LastOffsetOf(1)))
	show("offsetsForTime")(offsets(kafka.TimeOffsetOf(0, time.UnixMilli(someTime))))
	show("listGroups")(client.ListGroups(ctx, &kafka.ListGroupsRequest{}))
	show("describeGroups")(client.DescribeGroups(ctx, &kafka.DescribeGroupsRequest{GroupIDs: []string{"readers"}}))
	show("groupOffsets")(client.OffsetFetch(ctx, &kafka.OffsetFetchRequest{GroupID: "readers", Topics: map[string][]int{"orders": {0, 1}}}))
	show("createTopics")(client.CreateTopics(ctx, &kafka.CreateTopicsRequest{Topics: []kafka.TopicConfig{{Topic: own, NumPartitions: 1, ReplicationFactor: 1}}}))
	records := kafka.NewRecordReader(kafka.Record{Value: kafka.NewBytes([]byte("a"))})
	show("produce")(client.Produce(ctx, &kafka.ProduceRequest{Topic: own, RequiredAcks: kafka.RequireAll, Records: records}))
	show("createPartitions")(client.CreatePartitions(ctx, &kafka.CreatePartitionsRequest{Topics: []kafka.TopicPartitionsConfig{{Name: own, Count: 2}}}))
	show("deleteTopics")(client.DeleteTopics(ctx, &kafka.DeleteTopicsRequest{Topics: []string{own}}))
}
