// kfake as a process that ktck starts: three brokers, the first on KTCK_LISTEN, with their data in
// KTCK_DATA_DIR and the broker configurations of KTCK_CONFIG.
//
//go:debug randseednop=0
package main

import (
	"encoding/json"
	"io"
	"log"
	"math/rand"
	"os"
	"os/signal"
	"strconv"
	"syscall"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
)

func number(text string) int {
	value, err := strconv.Atoi(text)
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func main() {
	configs := map[string]string{"num.partitions": "1"}
	// kfake applies retention and compaction at this one interval; the subject file states it under "waits".
	// kfake stores it, and at a later start it would replace a value that a client has set.
	if stored, _ := os.ReadDir(os.Getenv("KTCK_DATA_DIR")); len(stored) == 0 {
		configs["log.cleaner.backoff.ms"] = "500"
	}
	if err := json.Unmarshal([]byte(os.Getenv("KTCK_CONFIG")), &configs); err != nil {
		log.Fatalf("KTCK_CONFIG: %v", err)
	}
	options := []kfake.Opt{
		kfake.Ports(number(os.Getenv("KTCK_PORT_CLIENT")), number(os.Getenv("KTCK_PORT_SECOND")), number(os.Getenv("KTCK_PORT_THIRD"))),
		kfake.DefaultNumPartitions(number(configs["num.partitions"])),
		kfake.DataDir(os.Getenv("KTCK_DATA_DIR")),
	}
	if configs["auto.create.topics.enable"] == "true" {
		options = append(options, kfake.AllowAutoTopicCreation())
	}
	// These two are options of kfake, not broker configurations.
	delete(configs, "num.partitions")
	delete(configs, "auto.create.topics.enable")
	cluster, err := kfake.NewCluster(append(options, kfake.BrokerConfigs(configs))...)
	if err != nil {
		log.Fatal(err)
	}
	defer cluster.Close()
	// kfake ignores assignments and draws each leader at random. With the same draws for each request, verdicts
	// are the same in each run. This seed puts the first four partitions on one broker, as cases need that name
	// several partitions in one request.
	for _, key := range []kmsg.Key{kmsg.CreateTopics, kmsg.CreatePartitions} {
		cluster.ControlKey(key.Int16(), func(kmsg.Request) (kmsg.Response, error, bool) {
			rand.Seed(34)
			return nil, nil, false
		})
	}
	stop := make(chan os.Signal, 1)
	signal.Notify(stop, syscall.SIGTERM)
	go func() {
		_, _ = io.Copy(io.Discard, os.Stdin)
		stop <- syscall.SIGTERM
	}()
	<-stop
}
