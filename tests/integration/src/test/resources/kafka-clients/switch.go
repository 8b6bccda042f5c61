// SPDX-License-Identifier: Apache-2.0

// The franz-go application of FollowingClientsTest. RunningApplication describes its arguments and output.
package main

import (
	"bufio"
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io"
	"log"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl/scram"
)

func connect(options ...kgo.Opt) *kgo.Client {
	authorities, err := os.ReadFile(os.Args[3])
	if err != nil {
		log.Fatal(err)
	}
	trusted := x509.NewCertPool()
	trusted.AppendCertsFromPEM(authorities)
	client, err := kgo.NewClient(append(options,
		kgo.SeedBrokers(os.Args[1]),
		kgo.DialTLSConfig(&tls.Config{RootCAs: trusted}),
		kgo.SASL(scram.Auth{User: os.Args[4], Pass: os.Args[5]}.AsSha256Mechanism()),
		kgo.WithLogger(kgo.BasicLogger(os.Stderr, kgo.LogLevelInfo, nil)))...)
	if err != nil {
		log.Fatal(err)
	}
	return client
}

func produce(topic string, stopping <-chan struct{}) {
	client := connect(kgo.RecordPartitioner(kgo.ManualPartitioner()))
	for number := 0; ; number++ {
		select {
		case <-stopping:
			client.Flush(context.Background())
			fmt.Println("sent", number)
			return
		case <-time.After(100 * time.Millisecond):
		}
		record := &kgo.Record{Topic: topic, Partition: int32(number % 3), Value: []byte(strconv.Itoa(number))}
		client.Produce(context.Background(), record, func(record *kgo.Record, err error) {
			if err != nil {
				fmt.Println("failed", string(record.Value), err)
			} else {
				fmt.Println("acked", string(record.Value))
			}
		})
	}
}

func consume(topic, reader string) {
	options := []kgo.Opt{kgo.ConsumeTopics(topic)}
	if reader != "assigned" {
		options = append(options, kgo.ConsumerGroup(topic+"-"+reader))
	}
	if reader == "consumer" {
		options = append(options, kgo.WithContext(context.WithValue(context.Background(), "opt_in_kafka_next_gen_balancer_beta", true)))
	}
	client := connect(options...)
	for {
		fetches := client.PollFetches(context.Background())
		fetches.EachError(func(_ string, _ int32, err error) { fmt.Println("error", reader, err) })
		fetches.EachRecord(func(record *kgo.Record) { fmt.Println("read", reader, string(record.Value)) })
	}
}

func main() {
	stopping := make(chan struct{})
	go produce(os.Args[2], stopping)
	for _, reader := range strings.Split(os.Args[6], ",") {
		go consume(os.Args[2], reader)
	}
	input := bufio.NewReader(os.Stdin)
	input.ReadString('\n')
	close(stopping)
	io.Copy(io.Discard, input)
}
