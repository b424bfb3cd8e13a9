package io.millrace.protocol.tls;

import java.io.ByteArrayOutputStream;
import java.security.PublicKey;
import java.util.Arrays;

/** Wraps a PKCS#1 or SEC1 private key in PKCS#8 (RFC 5208), the only format that the JDK reads. */
final class Pkcs8 {
  private static final int SEQUENCE = 0x30;
  private static final int OCTET_STRING = 0x04;
  private static final byte[] VERSION_0 = {0x02, 1, 0};

  private Pkcs8() {}

  /** Takes the algorithm and the curve from the start of the public key's encoding. */
  static byte[] wrap(byte[] privateKey, PublicKey publicKey) {
    byte[] info = publicKey.getEncoded();
    int start = contentStart(info, 0);
    byte[] algorithm = Arrays.copyOfRange(info, start, end(info, start));
    return element(SEQUENCE, VERSION_0, algorithm, element(OCTET_STRING, privateKey));
  }

  private static int contentStart(byte[] der, int element) {
    byte length = der[element + 1];
    return element + 2 + (length < 0 ? length & 0x7f : 0);
  }

  private static int end(byte[] der, int element) {
    int content = contentStart(der, element);
    int length = Math.max(0, der[element + 1]);
    for (int i = element + 2; i < content; i++) {
      length = (length << 8) | (der[i] & 0xff);
    }
    return content + length;
  }

  private static byte[] element(int tag, byte[]... parts) {
    int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
    int lengthBytes = Integer.BYTES - Integer.numberOfLeadingZeros(length | 1) / 8;
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write(tag);
    if (length >= 0x80) {
      out.write(0x80 | lengthBytes);
    }
    for (int i = lengthBytes - 1; i >= 0; i--) {
      out.write(length >> (8 * i));
    }
    Arrays.stream(parts).forEach(out::writeBytes);
    return out.toByteArray();
  }
}
