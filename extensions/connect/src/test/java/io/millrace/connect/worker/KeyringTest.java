package io.millrace.connect.worker;

import static org.assertj.core.api.Assertions.assertThat;

import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.util.LinkedHashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class KeyringTest {
  private final Map<String, byte[]> topic = new LinkedHashMap<>();

  @Test
  void workersThatCreateKeysAtOnce_readEachOthersPasswords_alsoAloneAfterARestart()
      throws Exception {
    KeyPair identity = Identity.newKeys();
    Keyring first = new Keyring(identity);
    Keyring second = new Keyring(Identity.newKeys());
    String one = first.encrypt("pässword 1");
    String two = second.encrypt("password 2");
    exchange(first, second, first, second);

    Keyring restarted = new Keyring(identity);
    topic.forEach(restarted::apply);

    assertThat(second.decrypt(one)).contains("pässword 1");
    assertThat(restarted.decrypt(one)).contains("pässword 1");
    assertThat(restarted.decrypt(two)).contains("password 2");
    assertThat(restarted.missingRecords()).isEmpty();
    assertThat(second.isWorker(identity.getPublic())).isTrue();
  }

  @Test
  void readingTheTopic_givesNeitherPasswordsNorTrust() throws Exception {
    Keyring worker = new Keyring(Identity.newKeys());
    String encrypted = worker.encrypt("password");
    exchange(worker, worker);

    KeyPair identity = Identity.newKeys();
    Keyring reader = new Keyring(identity);
    topic.forEach(reader::apply);

    assertThat(reader.decrypt(encrypted)).isEmpty();
    assertThat(worker.isWorker(identity.getPublic())).isFalse();
  }

  @Test
  void truncatedText_isNotDecrypted() throws Exception {
    Keyring worker = new Keyring(Identity.newKeys());
    String encrypted = worker.encrypt("password");
    for (int length = 0; length < encrypted.length(); length++) {
      assertThat(worker.decrypt(encrypted.substring(0, length))).isEmpty();
    }
  }

  private void exchange(Keyring... turns) throws GeneralSecurityException {
    for (Keyring worker : turns) {
      topic.forEach(worker::apply);
      topic.putAll(worker.missingRecords());
    }
  }
}
