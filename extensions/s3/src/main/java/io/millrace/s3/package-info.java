/** Tiered storage in S3 and compatible stores, through the AWS SDK. Calls block their thread. */
@NullMarked
package io.millrace.s3;

import org.jspecify.annotations.NullMarked;
