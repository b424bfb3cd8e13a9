# Each node applies this when it starts, so that a new password in the Secret takes effect.
users:
  admin:
    passwordFile: /etc/millrace/auth/password
