package io.millrace.tools.doctor;

import io.millrace.client.BrokerInfo;
import io.millrace.client.ClientConfig;
import io.millrace.protocol.security.SecurityProtocol;
import io.millrace.tools.doctor.BrokerProbe.Answered;
import io.millrace.tools.doctor.BrokerProbe.Failed;
import io.millrace.tools.doctor.BrokerProbe.Result;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Follows a client's path: first the bootstrap servers, then the addresses that they advertise.
 * Used once.
 */
final class ConnectionChecks {

  private static final Duration CERTIFICATE_NOTICE = Duration.ofDays(30);
  private static final String ADVERTISE =
      "Clients use the bootstrap server only to learn the advertised addresses. Give each broker its own address in advertised.listeners, one that clients can reach.";

  private final BrokerProbe probe;
  private final SecurityProtocol protocol;
  private final Report report;

  ConnectionChecks(BrokerProbe probe, SecurityProtocol protocol, Report report) {
    this.probe = probe;
    this.protocol = protocol;
    this.report = report;
  }

  /** Returns the advertised addresses that work. */
  List<String> run(List<String> bootstrapServers) {
    Map<String, CompletableFuture<Result>> attempts = new LinkedHashMap<>();
    for (String address : bootstrapServers) {
      attempts.put(
          address, probe.probe(ClientConfig.hostOf(address), ClientConfig.portOf(address)));
    }
    List<Answered> answers = new ArrayList<>();
    attempts.forEach(
        (address, attempt) -> {
          Result result = attempt.join();
          if (result instanceof Answered answer) {
            answers.add(answer);
            report.add(
                CheckResult.ok(
                    "bootstrap",
                    address + " answers over " + protocol + " for cluster " + answer.clusterId()));
          } else if (result instanceof Failed failed) {
            report.add(CheckResult.problem("bootstrap", failed.reason(), failed.advice()));
          }
        });
    if (answers.stream().map(Answered::clusterId).distinct().count() > 1) {
      report.add(
          CheckResult.problem(
              "cluster-id",
              "the bootstrap servers belong to different clusters",
              "A client would use any one of them. List only the brokers of one cluster."));
    }
    return answers.isEmpty() ? List.of() : checkAdvertised(answers.get(0));
  }

  private List<String> checkAdvertised(Answered cluster) {
    if (cluster.brokers().isEmpty()) {
      report.add(
          CheckResult.problem(
              "advertised",
              "the cluster advertises no broker",
              "The brokers may be starting, or have no controller. On a node's machine, run: millrace node status FILE"));
    }
    Map<BrokerInfo, CompletableFuture<Result>> attempts =
        new TreeMap<>(Comparator.comparingInt(BrokerInfo::id));
    cluster
        .brokers()
        .forEach(broker -> attempts.put(broker, probe.probe(broker.host(), broker.port())));
    List<String> working = new ArrayList<>();
    attempts.forEach(
        (broker, attempt) -> {
          String claim = "broker " + broker.id() + " advertises " + broker.address();
          Result result = attempt.join();
          if (result instanceof Failed failed) {
            report.add(
                CheckResult.problem(
                    "advertised",
                    claim + ", but this client fails there: " + failed.reason(),
                    failed.isUnreachable()
                        ? "Check that the broker runs. " + ADVERTISE
                        : failed.advice()));
          } else if (working.contains(broker.address())) {
            report.add(
                CheckResult.problem(
                    "advertised", claim + ", and so does another broker", ADVERTISE));
          } else if (result instanceof Answered answer) {
            if (answer.clusterId().equals(cluster.clusterId())) {
              working.add(broker.address());
              report.add(
                  CheckResult.ok(
                      "advertised",
                      claim
                          + (isLoopback(broker)
                              ? ", which only clients on this machine can reach"
                              : ", which answers")));
              checkCertificate(broker, answer.certificate());
            } else {
              report.add(
                  CheckResult.problem(
                      "advertised",
                      claim + ", where cluster " + answer.clusterId() + " answers",
                      ADVERTISE));
            }
          }
        });
    if (!protocol.usesTls() && !cluster.brokers().stream().allMatch(ConnectionChecks::isLoopback)) {
      report.add(
          CheckResult.warning(
              "encryption",
              "records cross the network without TLS",
              "To set up TLS and logins, see: millrace secure --help"));
    }
    return working;
  }

  private void checkCertificate(BrokerInfo broker, @Nullable X509Certificate certificate) {
    if (certificate == null) {
      return;
    }
    Instant expiry = certificate.getNotAfter().toInstant();
    if (expiry.isBefore(Instant.now().plus(CERTIFICATE_NOTICE))) {
      report.add(
          CheckResult.warning(
              "certificate",
              "the certificate of broker " + broker.id() + " expires at " + expiry,
              "Renew it before then, or clients cannot connect."));
    }
  }

  private static boolean isLoopback(BrokerInfo broker) {
    InetAddress literal = NetUtil.createInetAddressFromIpAddressString(broker.host());
    return literal == null
        ? broker.host().equalsIgnoreCase("localhost")
        : literal.isLoopbackAddress();
  }
}
