// A stand-in for kafka_exporter: reads a real cluster, and serves the metrics that the pack uses under the names and
// labels that version 1.9 gives them. It shows nothing about that program's flags, speed or faults.
package main

import (
	"flag"
	"fmt"
	"io"
	"log"
	"net/http"

	"github.com/IBM/sarama"
)

func main() {
	listen := flag.String("web.listen-address", "", "")
	server := flag.String("kafka.server", "", "")
	flag.String("sasl.mechanism", "", "has no effect without SASL")
	flag.Parse()
	config := sarama.NewConfig()
	config.Metadata.Retry.Max = 0
	config.Metadata.AllowAutoTopicCreation = false
	config.Admin.Retry.Max = 1
	http.HandleFunc("/", func(http.ResponseWriter, *http.Request) {})
	http.HandleFunc("/metrics", func(out http.ResponseWriter, _ *http.Request) {
		out.Header().Set("Content-Type", "text/plain; version=0.0.4")
		client, err := sarama.NewClient([]string{*server}, config)
		if err != nil {
			fmt.Fprintln(out, "kafka_brokers 0")
			return
		}
		defer client.Close()
		fmt.Fprintln(out, "kafka_brokers", len(client.Brokers()))
		groups(out, client, topics(out, client))
	})
	log.Fatal(http.ListenAndServe(*listen, nil))
}

// Returns the newest offset of each partition that has a leader.
func topics(out io.Writer, client sarama.Client) map[string]map[int32]int64 {
	newest := map[string]map[int32]int64{}
	names, _ := client.Topics()
	for _, topic := range names {
		newest[topic] = map[int32]int64{}
		partitions, _ := client.Partitions(topic)
		fmt.Fprintf(out, "kafka_topic_partitions{topic=%q} %d\n", topic, len(partitions))
		for _, partition := range partitions {
			write := func(name string, value any) {
				fmt.Fprintf(out, "kafka_topic_partition_%s{topic=%q,partition=\"%d\"} %d\n", name, topic, partition, value)
			}
			if leader, err := client.Leader(topic, partition); err == nil {
				write("leader", leader.ID())
			}
			if offset, err := client.GetOffset(topic, partition, sarama.OffsetNewest); err == nil {
				newest[topic][partition] = offset
				write("current_offset", offset)
			}
			replicas, _ := client.Replicas(topic, partition)
			inSync, _ := client.InSyncReplicas(topic, partition)
			write("under_replicated_partition", min(len(replicas)-len(inSync), 1))
		}
	}
	return newest
}

func groups(out io.Writer, client sarama.Client, newest map[string]map[int32]int64) {
	admin, err := sarama.NewClusterAdminFromClient(client)
	if err != nil {
		return
	}
	names, _ := admin.ListConsumerGroups()
	for group := range names {
		if described, err := admin.DescribeConsumerGroups([]string{group}); err == nil {
			fmt.Fprintf(out, "kafka_consumergroup_members{consumergroup=%q} %d\n", group, len(described[0].Members))
		}
		committed, err := admin.ListConsumerGroupOffsets(group, nil)
		if err != nil {
			continue
		}
		for topic, partitions := range committed.Blocks {
			labels := fmt.Sprintf("consumergroup=%q,topic=%q", group, topic)
			var lag int64
			for partition, block := range partitions {
				fmt.Fprintf(out, "kafka_consumergroup_current_offset{%s,partition=\"%d\"} %d\n", labels, partition, block.Offset)
				if end, ok := newest[topic][partition]; ok {
					lag += end - block.Offset
				}
			}
			fmt.Fprintf(out, "kafka_consumergroup_lag_sum{%s} %d\n", labels, lag)
		}
	}
}
