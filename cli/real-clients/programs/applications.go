// The applications with the Go clients: applications CLIENT FEATURE SERVER TOPIC. ../applications.ts says
// what each one does.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"strings"
)

var feature, server, topic = os.Args[2], os.Args[3], os.Args[4]
var created = topic + "-new"
var background = context.Background()

func main() {
	map[string]func(){"franz-go": withFranz, "sarama": withSarama, "kafka-go": withKafkaGo, "check": func() {}}[os.Args[1]]()
}

func check(err error) {
	if err != nil {
		log.Fatal("error: ", err)
	}
}

func must[Value any](value Value, err error) Value {
	check(err)
	return value
}

type record struct{ key, value []byte }

// The records of each round; a producer waits for their acknowledgements before the next round.
func rounds(name string, countsAndSizes ...[2]int) (all [][]record) {
	number := 0
	for _, round := range countsAndSizes {
		var records []record
		for range round[0] {
			key := fmt.Sprint(name, "-", number)
			records = append(records, record{[]byte(key), []byte(key + strings.Repeat(".", round[1]-len(key)))})
			number++
		}
		all = append(all, records)
	}
	return all
}

func usualRounds(name string) [][]record {
	return rounds(name, [2]int{1, 20}, [2]int{30, 20}, [2]int{30, 100}, [2]int{1, 200_000})
}

func roundsWithoutAcks() (all [][]record) {
	for _, one := range rounds("acks0", [2]int{300, 20})[0] {
		all = append(all, []record{one})
	}
	return all
}

func show(value []byte, headers int) string {
	fmt.Println(string(value) + strings.Repeat("+h", headers))
	return string(value)
}
