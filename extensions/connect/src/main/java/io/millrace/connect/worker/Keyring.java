package io.millrace.connect.worker;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.spec.X509EncodedKeySpec;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a worker knows from the topic GROUP-workers: who its peers are, and the keys that encrypt
 * passwords. Does no I/O. Thread-safe.
 *
 * <pre>
 * worker/WORKER     the worker's public RSA key
 * key/KEY/WORKER    an AES key, encrypted for that worker
 * </pre>
 *
 * <p>Ids are hashes of the keys, so workers that start at the same time cannot overwrite each
 * other. Reading the topic reveals no secret; anyone who can write to it can join as a worker
 * (docs/design/connect.md).
 */
public final class Keyring {
  private static final Logger LOG = LoggerFactory.getLogger(Keyring.class);
  private static final String WORKER = "worker/";
  private static final String KEY = "key/";
  private static final int NONCE_BYTES = 12;
  private static final int TAG_BYTES = 16;

  private final SecureRandom random = new SecureRandom();
  private final KeyPair own;
  private final String ownId;
  private final Set<String> stored = new HashSet<>();
  private final Map<String, PublicKey> workers = new HashMap<>();
  private final TreeMap<String, byte[]> keys = new TreeMap<>();

  public Keyring(KeyPair own) {
    this.own = own;
    this.ownId = idOf(own.getPublic().getEncoded());
  }

  /** Applies a record of the topic. */
  public synchronized void apply(String name, byte @Nullable [] value) {
    if (value == null) {
      stored.remove(name);
      workers.keySet().removeIf(worker -> name.equals(WORKER + worker));
      return;
    }
    try {
      if (name.equals(WORKER + idOf(value))) {
        workers.put(
            idOf(value),
            KeyFactory.getInstance("RSA").generatePublic(new X509EncodedKeySpec(value)));
      } else if (name.startsWith(KEY) && name.endsWith("/" + ownId)) {
        addKey(rsa(Cipher.DECRYPT_MODE, own.getPrivate(), value));
      }
      stored.add(name);
    } catch (GeneralSecurityException e) {
      LOG.warn("ignoring a damaged record in the topic of workers: key={}", name);
      stored.remove(name);
    }
  }

  /**
   * The records that this worker should write: its public key, and the AES keys for each worker
   * that lacks them.
   */
  public synchronized Map<String, byte[]> missingRecords() throws GeneralSecurityException {
    Map<String, byte[]> missing = new LinkedHashMap<>();
    if (!stored.contains(WORKER + ownId)) {
      missing.put(WORKER + ownId, own.getPublic().getEncoded());
      workers.put(ownId, own.getPublic());
    }
    for (Map.Entry<String, byte[]> key : keys.entrySet()) {
      for (Map.Entry<String, PublicKey> worker : workers.entrySet()) {
        String name = KEY + key.getKey() + "/" + worker.getKey();
        if (!stored.contains(name)) {
          missing.put(name, rsa(Cipher.ENCRYPT_MODE, worker.getValue(), key.getValue()));
        }
      }
    }
    return missing;
  }

  public synchronized boolean isWorker(PublicKey key) {
    return workers.containsValue(key);
  }

  /** Whether other workers have keys, and none of them has shared one yet. */
  public synchronized boolean awaitsKeys() {
    return keys.isEmpty() && stored.stream().anyMatch(name -> name.startsWith(KEY));
  }

  /**
   * Returns KEY.CIPHERTEXT. This may create a key, so write the missing records before using it.
   */
  public synchronized String encrypt(String password) throws GeneralSecurityException {
    if (keys.isEmpty()) {
      addKey(randomBytes(32));
    }
    byte[] nonce = randomBytes(NONCE_BYTES);
    byte[] encrypted =
        aes(Cipher.ENCRYPT_MODE, keys.firstEntry().getValue(), nonce)
            .doFinal(password.getBytes(UTF_8));
    byte[] both =
        ByteBuffer.allocate(nonce.length + encrypted.length).put(nonce).put(encrypted).array();
    return keys.firstKey() + "." + Base64.getUrlEncoder().withoutPadding().encodeToString(both);
  }

  /** Empty if this worker lacks the key, or the text is damaged. */
  public synchronized Optional<String> decrypt(String text) {
    String[] parts = text.split("\\.", 2);
    byte[] key = keys.get(parts[0]);
    if (key == null || parts.length < 2) {
      return Optional.empty();
    }
    try {
      byte[] both = Base64.getUrlDecoder().decode(parts[1]);
      if (both.length < NONCE_BYTES + TAG_BYTES) {
        return Optional.empty();
      }
      return Optional.of(
          new String(
              aes(Cipher.DECRYPT_MODE, key, both)
                  .doFinal(both, NONCE_BYTES, both.length - NONCE_BYTES),
              UTF_8));
    } catch (GeneralSecurityException | IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  private void addKey(byte[] key) {
    keys.put(idOf(key), key);
  }

  private byte[] randomBytes(int count) {
    byte[] bytes = new byte[count];
    random.nextBytes(bytes);
    return bytes;
  }

  private static Cipher aes(int mode, byte[] key, byte[] nonce) throws GeneralSecurityException {
    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    cipher.init(
        mode,
        new SecretKeySpec(key, "AES"),
        new GCMParameterSpec(TAG_BYTES * Byte.SIZE, nonce, 0, NONCE_BYTES));
    return cipher;
  }

  private static byte[] rsa(int mode, Key key, byte[] input) throws GeneralSecurityException {
    Cipher cipher = Cipher.getInstance("RSA/ECB/OAEPWithSHA-256AndMGF1Padding");
    cipher.init(mode, key);
    return cipher.doFinal(input);
  }

  private static String idOf(byte[] key) {
    try {
      return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(key), 0, 8);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }
}
