// Writes numbers to a topic and reads them in a group, with sarama. README.md describes the input and the output.
package main

import (
	"bufio"
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"log"
	"os"
	"strings"
	"time"

	"github.com/Shopify/sarama"
)

type printer struct{}

func (printer) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (printer) Cleanup(sarama.ConsumerGroupSession) error { return nil }

func (printer) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for record := range claim.Messages() {
		fmt.Printf("read %s\n", record.Value)
		session.MarkMessage(record, "")
	}
	return nil
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func settings() *sarama.Config {
	authorities := x509.NewCertPool()
	authorities.AppendCertsFromPEM(must(os.ReadFile(os.Getenv("ROUNDTRIP_CA"))))
	config := sarama.NewConfig()
	config.Version = sarama.MaxVersion
	config.Net.TLS.Enable = true
	config.Net.TLS.Config = &tls.Config{RootCAs: authorities}
	config.Net.SASL.Enable = true
	config.Net.SASL.User = os.Getenv("ROUNDTRIP_USER")
	config.Net.SASL.Password = os.Getenv("ROUNDTRIP_PASSWORD")
	config.Producer.RequiredAcks = sarama.WaitForAll
	config.Producer.Return.Successes = true
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	// Otherwise it commits with a request that is older than Kafka 2.1.
	config.Consumer.Offsets.Retention = time.Hour
	return config
}

func main() {
	brokers, topic := strings.Split(os.Args[2], ","), os.Args[3]
	group := must(sarama.NewConsumerGroup(brokers, topic, settings()))
	go func() {
		for {
			if err := group.Consume(context.Background(), []string{topic}, printer{}); err != nil {
				log.Print(err)
				time.Sleep(time.Second)
			}
		}
	}()
	producer := must(sarama.NewSyncProducer(brokers, settings()))
	for input := bufio.NewScanner(os.Stdin); input.Scan(); {
		record := &sarama.ProducerMessage{Topic: topic, Value: sarama.StringEncoder(input.Text())}
		if _, _, err := producer.SendMessage(record); err != nil {
			log.Print(err)
		} else {
			fmt.Println("acknowledged", input.Text())
		}
	}
}
