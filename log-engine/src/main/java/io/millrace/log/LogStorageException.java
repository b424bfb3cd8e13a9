package io.millrace.log;

import io.millrace.log.storage.TooManyOpenFilesException;

/** The disk failed, or the files of a log are invalid. The message contains the path. */
public final class LogStorageException extends RuntimeException {

  private static final long serialVersionUID = 1L;

  public LogStorageException(String message) {
    super(message);
  }

  public LogStorageException(String message, Throwable cause) {
    super(message, cause);
  }

  /** Whether the process only had too many open files, so that a later attempt can succeed. */
  public boolean isTemporary() {
    return getCause() instanceof TooManyOpenFilesException;
  }
}
