package io.millrace.server.handler.access;

import static io.millrace.protocol.acl.AclOperation.ALTER;
import static io.millrace.protocol.acl.AclOperation.ALTER_CONFIGS;
import static io.millrace.protocol.acl.AclOperation.DESCRIBE;
import static io.millrace.protocol.acl.AclOperation.DESCRIBE_CONFIGS;
import static io.millrace.server.handler.access.Split.each;

import io.millrace.metadata.request.Result;
import io.millrace.protocol.message.AlterClientQuotasRequest;
import io.millrace.protocol.message.AlterClientQuotasResponse;
import io.millrace.protocol.message.AlterUserScramCredentialsRequest;
import io.millrace.protocol.message.AlterUserScramCredentialsRequest.ScramCredentialDeletion;
import io.millrace.protocol.message.AlterUserScramCredentialsRequest.ScramCredentialUpsertion;
import io.millrace.protocol.message.AlterUserScramCredentialsResponse;
import io.millrace.protocol.message.AlterUserScramCredentialsResponse.AlterUserScramCredentialsResult;
import io.millrace.protocol.message.CreateAclsRequest;
import io.millrace.protocol.message.CreateDelegationTokenRequest;
import io.millrace.protocol.message.DeleteAclsRequest;
import io.millrace.protocol.message.DescribeAclsRequest;
import io.millrace.protocol.message.DescribeClientQuotasRequest;
import io.millrace.protocol.message.DescribeClientQuotasResponse;
import io.millrace.protocol.message.DescribeDelegationTokenRequest;
import io.millrace.protocol.message.DescribeUserScramCredentialsRequest;
import io.millrace.protocol.message.DescribeUserScramCredentialsResponse;
import io.millrace.protocol.message.ExpireDelegationTokenRequest;
import io.millrace.protocol.message.RenewDelegationTokenRequest;
import io.millrace.protocol.message.SaslAuthenticateRequest;
import io.millrace.protocol.message.SaslHandshakeRequest;
import java.util.stream.Stream;

/** The permissions for ACLs, users, delegation tokens and quotas. */
final class SecurityGuards {
  private SecurityGuards() {}

  static void addTo(Guards guards) {
    guards.open(SaslHandshakeRequest.class);
    guards.open(SaslAuthenticateRequest.class);
    guards.cluster(
        DescribeAclsRequest.class, DESCRIBE, (request, why) -> AclRoutes.failedToDescribe(why));
    guards.cluster(CreateAclsRequest.class, ALTER, AclRoutes::failedToCreate);
    guards.cluster(DeleteAclsRequest.class, ALTER, AclRoutes::failedToDelete);
    guards.cluster(
        DescribeUserScramCredentialsRequest.class,
        DESCRIBE,
        (request, why) ->
            DescribeUserScramCredentialsResponse.builder()
                .errorCode(why.code())
                .errorMessage(why.message())
                .build());
    guards.cluster(AlterUserScramCredentialsRequest.class, ALTER, SecurityGuards::refusedUsers);
    guards.cluster(
        DescribeClientQuotasRequest.class,
        DESCRIBE_CONFIGS,
        (request, why) ->
            DescribeClientQuotasResponse.builder()
                .errorCode(why.code())
                .errorMessage(why.message())
                .build());
    guards.cluster(
        AlterClientQuotasRequest.class,
        ALTER_CONFIGS,
        (request, why) ->
            new AlterClientQuotasResponse(
                0, each(request.entries(), entry -> refusedQuota(entry, why))));
    // These depend on the owner and the renewers of a token.
    guards.checkedByHandler(CreateDelegationTokenRequest.class);
    guards.checkedByHandler(RenewDelegationTokenRequest.class);
    guards.checkedByHandler(ExpireDelegationTokenRequest.class);
    guards.checkedByHandler(DescribeDelegationTokenRequest.class);
  }

  private static AlterUserScramCredentialsResponse refusedUsers(
      AlterUserScramCredentialsRequest request, Result why) {
    return new AlterUserScramCredentialsResponse(
        0,
        Stream.concat(
                request.deletions().stream().map(ScramCredentialDeletion::name),
                request.upsertions().stream().map(ScramCredentialUpsertion::name))
            .distinct()
            .map(user -> new AlterUserScramCredentialsResult(user, why.code(), why.message()))
            .toList());
  }

  private static AlterClientQuotasResponse.EntryData refusedQuota(
      AlterClientQuotasRequest.EntryData entry, Result why) {
    return new AlterClientQuotasResponse.EntryData(
        why.code(),
        why.message(),
        each(
            entry.entity(),
            part ->
                new AlterClientQuotasResponse.EntityData(part.entityType(), part.entityName())));
  }
}
