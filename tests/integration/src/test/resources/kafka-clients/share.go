// SPDX-License-Identifier: Apache-2.0

// The worker of FranzGoShareTest, with default settings. Its arguments are the brokers, the topic and group, and the number of jobs.
// It releases job v1 once, renews v2 and rejects v3. It prints each delivery, and fails on any error.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func main() {
	left, err := strconv.Atoi(os.Args[3])
	check(err)
	client, err := kgo.NewClient(
		kgo.SeedBrokers(strings.Split(os.Args[1], ",")...),
		kgo.ConsumeTopics(os.Args[2]),
		kgo.ShareGroup(os.Args[2]),
		kgo.ShareAckCallback(func(_ *kgo.Client, results kgo.ShareAckResults) {
			for _, result := range results {
				check(result.Err)
			}
		}))
	check(err)
	ctx, cancel := context.WithTimeout(context.Background(), 90*time.Second)
	defer cancel()
	for left > 0 {
		fetches := client.PollFetches(ctx)
		check(fetches.Err())
		fetches.EachRecord(func(job *kgo.Record) {
			value := string(job.Value)
			fmt.Printf("%s#%d\n", value, job.DeliveryCount())
			switch {
			case value == "v1" && job.DeliveryCount() == 1:
				job.Ack(kgo.AckRelease)
				return
			case value == "v2":
				job.Ack(kgo.AckRenew)
				check(client.FlushAcks(ctx))
				job.Ack(kgo.AckAccept)
			case value == "v3":
				job.Ack(kgo.AckReject)
			default:
				job.Ack(kgo.AckAccept)
			}
			left--
		})
	}
	check(client.FlushAcks(ctx))
	client.Close()
}
