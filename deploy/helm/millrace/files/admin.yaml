# A node applies this when it starts and finds a new password in the Secret.
users:
  admin:
    passwordFile: /etc/millrace/auth/password
