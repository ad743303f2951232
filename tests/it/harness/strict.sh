# shellcheck shell=sh
# What a hardened site does to its machines. `scripts/machine strict` runs this in the new root folder.

useradd --create-home --shell /usr/bin/tcsh --groups sudo ops
echo 'ops:correct horse' | chpasswd
echo 'PermitRootLogin no' >/etc/ssh/sshd_config.d/strict.conf
echo 'RequestTTY force' >/etc/ssh/ssh_config.d/strict.conf
echo 'echo Authorised use only' | tee -a /etc/csh.cshrc /etc/profile >/dev/null

# Nothing listens there: like a company's proxy, it does not lead to the other machines.
for name in http_proxy https_proxy HTTP_PROXY HTTPS_PROXY; do
  echo "$name=http://127.0.0.1:3128"
done >>/etc/environment
echo 'Defaults env_keep += "*_proxy *_PROXY"' >/etc/sudoers.d/proxy

ufw default reject incoming
ufw logging off
# Rejects the sixth connection within 30 s.
ufw limit 22/tcp
sed -i 's/^ENABLED=.*/ENABLED=yes/' /etc/ufw/ufw.conf

# Without getrandom, OpenSSL trusts /dev/urandom only if `uname` names an old kernel, or if this marker exists.
cat >/etc/systemd/system/seeded.service <<'E'
[Unit]
Before=ssh.service
[Service]
Type=oneshot
ExecStart=/usr/bin/perl -e 'shmget(114, 1, 01444)'
[Install]
WantedBy=multi-user.target
E
systemctl enable seeded
