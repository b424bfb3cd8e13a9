package io.millrace.client.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.client.MillraceException;
import io.millrace.client.TokenDescription;
import io.millrace.client.UserDescription;
import io.millrace.client.cluster.Attempts;
import io.millrace.client.cluster.ClusterClient;
import io.millrace.client.network.Failures;
import io.millrace.protocol.ErrorCode;
import io.millrace.protocol.acl.Principal;
import io.millrace.protocol.message.AlterUserScramCredentialsRequest;
import io.millrace.protocol.message.AlterUserScramCredentialsRequest.ScramCredentialDeletion;
import io.millrace.protocol.message.AlterUserScramCredentialsRequest.ScramCredentialUpsertion;
import io.millrace.protocol.message.AlterUserScramCredentialsResponse;
import io.millrace.protocol.message.CreateDelegationTokenRequest;
import io.millrace.protocol.message.CreateDelegationTokenRequest.CreatableRenewers;
import io.millrace.protocol.message.CreateDelegationTokenResponse;
import io.millrace.protocol.message.DescribeDelegationTokenRequest;
import io.millrace.protocol.message.DescribeDelegationTokenResponse;
import io.millrace.protocol.message.DescribeDelegationTokenResponse.DescribedDelegationToken;
import io.millrace.protocol.message.DescribeDelegationTokenResponse.DescribedDelegationTokenRenewer;
import io.millrace.protocol.message.DescribeUserScramCredentialsRequest;
import io.millrace.protocol.message.DescribeUserScramCredentialsResponse;
import io.millrace.protocol.message.DescribeUserScramCredentialsResponse.CredentialInfo;
import io.millrace.protocol.message.DescribeUserScramCredentialsResponse.DescribeUserScramCredentialsResult;
import io.millrace.protocol.message.ExpireDelegationTokenRequest;
import io.millrace.protocol.message.ExpireDelegationTokenResponse;
import io.millrace.protocol.message.RenewDelegationTokenRequest;
import io.millrace.protocol.message.RenewDelegationTokenResponse;
import io.millrace.protocol.message.RequestMessage;
import io.millrace.protocol.sasl.ScramMechanism;
import io.millrace.protocol.sasl.ScramText;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Manages users and delegation tokens. Any thread; continues on the loop. */
final class CredentialOperations {
  private final ClusterClient cluster;
  private final long timeoutNanos;

  CredentialOperations(ClusterClient cluster, long timeoutNanos) {
    this.cluster = cluster;
    this.timeoutNanos = timeoutNanos;
  }

  CompletableFuture<List<UserDescription>> listUsers() {
    return describe("listUsers", null)
        .thenApply(
            users ->
                users.stream()
                    .map(CredentialOperations::user)
                    .sorted(Comparator.comparing(UserDescription::name))
                    .toList());
  }

  private static UserDescription user(DescribeUserScramCredentialsResult user) {
    Map<String, Integer> iterations = new HashMap<>();
    for (CredentialInfo info : user.credentialInfos()) {
      ScramMechanism mechanism = ScramMechanism.forId(info.mechanism());
      iterations.put(mechanism == null ? "UNKNOWN" : mechanism.saslName(), info.iterations());
    }
    return new UserDescription(user.user(), iterations);
  }

  private CompletableFuture<List<DescribeUserScramCredentialsResult>> describe(
      String operation, @Nullable String user) {
    var request =
        new DescribeUserScramCredentialsRequest(
            user == null ? null : List.of(new DescribeUserScramCredentialsRequest.UserName(user)));
    return call(
            operation,
            request,
            DescribeUserScramCredentialsResponse.class,
            answer -> {
              Answers.require(answer.errorCode(), answer.errorMessage(), operation);
              answer
                  .results()
                  .forEach(one -> Answers.require(one.errorCode(), one.errorMessage(), operation));
            })
        .thenApply(DescribeUserScramCredentialsResponse::results);
  }

  CompletableFuture<Void> setPassword(String user, String password) {
    if (password.isEmpty()) {
      return CompletableFuture.failedFuture(
          new MillraceException(ErrorCode.UNACCEPTABLE_CREDENTIAL, "the password is empty"));
    }
    List<ScramCredentialUpsertion> changes = new ArrayList<>();
    for (ScramMechanism mechanism : ScramMechanism.values()) {
      byte[] salt = ScramText.random().getBytes(UTF_8);
      int iterations = ScramMechanism.MIN_ITERATIONS;
      changes.add(
          new ScramCredentialUpsertion(
              user,
              mechanism.id(),
              iterations,
              ByteBuffer.wrap(salt),
              ByteBuffer.wrap(mechanism.saltedPassword(password, salt, iterations))));
    }
    return togetherOrSingly(changes, some -> alter("setPassword", List.of(), some));
  }

  CompletableFuture<Void> removeUser(String user) {
    return describe("removeUser", user)
        .thenApply(
            found ->
                found.get(0).credentialInfos().stream()
                    .map(info -> new ScramCredentialDeletion(user, info.mechanism()))
                    .toList())
        .thenCompose(
            changes -> togetherOrSingly(changes, some -> alter("removeUser", some, List.of())));
  }

  /** Millrace changes all credentials of a user at once. Kafka takes one per request. */
  private static <T> CompletableFuture<Void> togetherOrSingly(
      List<T> changes, Function<List<T>, CompletableFuture<Void>> send) {
    return send.apply(changes)
        .exceptionallyCompose(
            failure ->
                Failures.of(failure).error() == ErrorCode.DUPLICATE_RESOURCE
                    ? CompletableFuture.allOf(
                        changes.stream()
                            .map(one -> send.apply(List.of(one)))
                            .toArray(CompletableFuture<?>[]::new))
                    : CompletableFuture.failedFuture(failure));
  }

  private CompletableFuture<Void> alter(
      String operation, List<ScramCredentialDeletion> remove, List<ScramCredentialUpsertion> set) {
    return call(
            operation,
            new AlterUserScramCredentialsRequest(remove, set),
            AlterUserScramCredentialsResponse.class,
            answer ->
                answer
                    .results()
                    .forEach(
                        one -> Answers.require(one.errorCode(), one.errorMessage(), operation)))
        .thenAccept(done -> {});
  }

  CompletableFuture<TokenDescription> createDelegationToken(
      List<String> renewers, Duration maxLifetime) {
    var request =
        CreateDelegationTokenRequest.builder()
            .renewers(
                renewers.stream()
                    .map(name -> new CreatableRenewers(Principal.USER_TYPE, name))
                    .toList())
            .maxLifetimeMs(maxLifetime.toMillis())
            .build();
    return callForToken(
            "createDelegationToken",
            request,
            CreateDelegationTokenResponse.class,
            CreateDelegationTokenResponse::errorCode)
        .thenApply(
            token ->
                new TokenDescription(
                    token.tokenId(),
                    ScramText.encode(ScramText.bytes(token.hmac())),
                    token.principalName(),
                    renewers,
                    Instant.ofEpochMilli(token.expiryTimestampMs()),
                    Instant.ofEpochMilli(token.maxTimestampMs())));
  }

  CompletableFuture<List<TokenDescription>> listDelegationTokens() {
    return callForToken(
            "listDelegationTokens",
            new DescribeDelegationTokenRequest(null),
            DescribeDelegationTokenResponse.class,
            DescribeDelegationTokenResponse::errorCode)
        .thenApply(answer -> answer.tokens().stream().map(CredentialOperations::token).toList());
  }

  private static TokenDescription token(DescribedDelegationToken token) {
    return new TokenDescription(
        token.tokenId(),
        ScramText.encode(ScramText.bytes(token.hmac())),
        token.principalName(),
        token.renewers().stream().map(DescribedDelegationTokenRenewer::principalName).toList(),
        Instant.ofEpochMilli(token.expiryTimestamp()),
        Instant.ofEpochMilli(token.maxTimestamp()));
  }

  CompletableFuture<Instant> renewDelegationToken(String hmac) {
    return callForToken(
            "renewDelegationToken",
            new RenewDelegationTokenRequest(ByteBuffer.wrap(ScramText.decode(hmac)), -1),
            RenewDelegationTokenResponse.class,
            RenewDelegationTokenResponse::errorCode)
        .thenApply(answer -> Instant.ofEpochMilli(answer.expiryTimestampMs()));
  }

  CompletableFuture<Void> expireDelegationToken(String hmac) {
    return callForToken(
            "expireDelegationToken",
            new ExpireDelegationTokenRequest(ByteBuffer.wrap(ScramText.decode(hmac)), -1),
            ExpireDelegationTokenResponse.class,
            ExpireDelegationTokenResponse::errorCode)
        .thenAccept(done -> {});
  }

  /** These answers have no error message. */
  private <R> CompletableFuture<R> callForToken(
      String operation, RequestMessage request, Class<R> type, Function<R, Short> error) {
    return call(
        operation,
        request,
        type,
        answer -> {
          short code = error.apply(answer);
          String advice =
              switch (ErrorCode.forCode(code)) {
                case DELEGATION_TOKEN_AUTH_DISABLED ->
                    "set delegation.token.secret.key on all brokers";
                case DELEGATION_TOKEN_REQUEST_NOT_ALLOWED ->
                    "log in, but not with a delegation token";
                case POLICY_VIOLATION -> "the user has too many tokens; expire some";
                default -> null;
              };
          Answers.require(code, advice, operation);
        });
  }

  private <R> CompletableFuture<R> call(
      String operation, RequestMessage request, Class<R> type, Consumer<R> check) {
    long requestNanos = cluster.config().requestTimeout().toNanos();
    return Attempts.run(
        cluster,
        operation,
        timeoutNanos,
        () ->
            cluster
                .sendToAny(request, requestNanos)
                .thenApply(
                    message -> {
                      R answer = type.cast(message);
                      check.accept(answer);
                      return answer;
                    }));
  }
}
