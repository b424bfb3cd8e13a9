package io.millrace.server.relay;

import io.millrace.store.StoreException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/** AES-GCM in place. It hides the records from readers of the bucket, and reveals wrong bytes. */
final class Encryption {
  static final int SECRET_BYTES = 32;
  static final int TAG_BYTES = 16;

  /** A constant nonce is safe, because each secret encrypts one object, once. */
  private static final GCMParameterSpec NONCE =
      new GCMParameterSpec(TAG_BYTES * Byte.SIZE, new byte[12]);

  private Encryption() {}

  /** Encrypts all but the last {@link #TAG_BYTES}, and puts the tag there. */
  static void encrypt(byte[] bytes, byte[] secret) {
    try {
      cipher(Cipher.ENCRYPT_MODE, secret).doFinal(bytes, 0, bytes.length - TAG_BYTES, bytes, 0);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("the relay needs a JDK with AES-GCM", e);
    }
  }

  /** Decrypts a heap buffer, and returns the part that holds the plain text. */
  static ByteBuffer decrypt(ByteBuffer object, byte[] secret) throws StoreException {
    int start = object.arrayOffset() + object.position();
    try {
      int length =
          cipher(Cipher.DECRYPT_MODE, secret)
              .doFinal(object.array(), start, object.remaining(), object.array(), start);
      return object.slice(object.position(), length);
    } catch (AEADBadTagException e) {
      throw new StoreException(
          StoreException.Kind.DAMAGED, "the store has returned other bytes than the leader wrote");
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("the relay needs a JDK with AES-GCM", e);
    }
  }

  private static Cipher cipher(int mode, byte[] secret) throws GeneralSecurityException {
    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    cipher.init(mode, new SecretKeySpec(secret, "AES"), NONCE);
    return cipher;
  }
}
