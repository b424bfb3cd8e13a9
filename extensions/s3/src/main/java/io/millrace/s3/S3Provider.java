package io.millrace.s3;

import io.millrace.store.Bucket;
import io.millrace.store.BucketAddress;
import io.millrace.store.BucketProvider;

/** Opens {@code s3://bucket/prefix}. */
public final class S3Provider implements BucketProvider {

  @Override
  public String scheme() {
    return "s3";
  }

  @Override
  public Bucket open(BucketAddress address) {
    return new S3Bucket(address);
  }
}
