"""The image, started in the ways of Testcontainers' Kafka modules. The modules themselves would need a Docker engine."""

from pathlib import Path

from containers import Container, image
from image_case import READY, ImageCase, new_key_store

STEPS = "/etc/confluent/docker"
LISTENERS = "PLAINTEXT://0.0.0.0:9093,BROKER://0.0.0.0:9092"
PROTOCOLS = "BROKER:PLAINTEXT,PLAINTEXT:PLAINTEXT"
COMMON = {
    "KAFKA_BROKER_ID": "1",
    "KAFKA_LISTENERS": LISTENERS,
    "KAFKA_LISTENER_SECURITY_PROTOCOL_MAP": PROTOCOLS,
    "KAFKA_INTER_BROKER_LISTENER_NAME": "BROKER",
    "KAFKA_OFFSETS_TOPIC_NUM_PARTITIONS": "1",
    "KAFKA_LOG_FLUSH_INTERVAL_MESSAGES": str(2**63 - 1),
}
KRAFT = COMMON | {
    "KAFKA_NODE_ID": "1",
    "KAFKA_PROCESS_ROLES": "broker,controller",
    "KAFKA_LISTENERS": f"{LISTENERS},CONTROLLER://0.0.0.0:9094",
    "KAFKA_LISTENER_SECURITY_PROTOCOL_MAP": f"{PROTOCOLS},CONTROLLER:PLAINTEXT",
    "KAFKA_CONTROLLER_LISTENER_NAMES": "CONTROLLER",
    "KAFKA_CONTROLLER_QUORUM_VOTERS": "1@localhost:9094",
}


class TestcontainersTest(ImageCase):
    def start_script(self, shell: str, script: str, variables: dict[str, str], mounts: dict[str, Path] | None = None) -> Container:
        self.assertFalse(image()[1].get("Entrypoint"))
        advertise = "export KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://kafka:9093,BROKER://$(hostname -i):9092"
        return self.start(variables, mounts, [shell, "-ec", advertise + script], writable=True)

    def test_single_steps_with_zookeeper_as_by_python(self) -> None:
        """The module for Go runs the same steps, and those for Java and Node start ZooKeeper in the same way."""
        script = f"""
            echo clientPort=2181 >zookeeper.properties
            zookeeper-server-start zookeeper.properties &
            . {STEPS}/bash-config
            {STEPS}/configure
            {STEPS}/launch
        """
        node = self.start_script("sh", script, COMMON | {"KAFKA_ZOOKEEPER_CONNECT": "localhost:2181"})
        node.await_log("[KafkaServer id=1] started")

        self.assertNotIn("Asking localhost:2181", node.log())
        self.assert_serves("orders", address="kafka:9093")
        node.exec("nc", "-z", "localhost", "2181")
        user = ["--entity-type", "users", "--entity-name", "alice", "--add-config", "SCRAM-SHA-512=[password=hunter2]"]
        self.assertEqual(node.exec("kafka-configs", "--alter", "--zookeeper", "localhost:2181", *user), "Set the password of alice.\n")

    def test_edited_steps_with_a_login_as_by_node(self) -> None:
        """The module for Go makes such edits too, and those for Java call only the last script."""
        secrets = new_key_store("kafka")
        variables = KRAFT | {
            "KAFKA_LISTENERS": "SECURE://0.0.0.0:9096," + KRAFT["KAFKA_LISTENERS"],
            "KAFKA_LISTENER_SECURITY_PROTOCOL_MAP": f"{PROTOCOLS},SECURE:SASL_SSL,CONTROLLER:PLAINTEXT",
            "KAFKA_REST_BOOTSTRAP_SERVERS": LISTENERS,
            "KAFKA_SSL_PROTOCOL": "TLSv1.2",
            "KAFKA_SSL_KEYSTORE_LOCATION": "/etc/kafka/secrets/kafka.p12",
            "KAFKA_SSL_KEYSTORE_PASSWORD": "hunter2",
            "KAFKA_SASL_ENABLED_MECHANISMS": "SCRAM-SHA-512",
            "KAFKA_LISTENER_NAME_SECURE_SCRAM-SHA-512_SASL_JAAS_CONFIG": "org.apache.kafka.common.security.scram.ScramLoginModule required;",
        }
        script = f"""
            sed -i /ZOOKEEPER/d {STEPS}/configure
            echo 'kafka-storage format -t $(kafka-storage random-uuid) --add-scram "$CREDENTIAL"' >>{STEPS}/configure
            echo >{STEPS}/ensure
            CREDENTIAL='SCRAM-SHA-512=[name=alice,password=hunter2]' {STEPS}/run
        """
        node = self.start_script("bash", script, variables, {"/etc/kafka/secrets": secrets})
        node.await_log(READY)

        node.exec(*image()[1]["Healthcheck"]["Test"][1:])
        login = ["sasl.mechanism=SCRAM-SHA-512", "sasl.username=alice", "sasl.password=hunter2"]
        self.assert_serves("orders", "security.protocol=SASL_SSL", f"ssl.ca.location={secrets}/ca.crt", *login, address="kafka:9096")
        self.assertNotIn("hunter2", node.log())
        node.exec("cmp", "/etc/kafka/docker/run", f"{STEPS}/run")
