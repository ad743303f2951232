/** Matchers that exclude virtual file systems, network interfaces and drives. */

export const noDisk = 'fstype!~"tmpfs|ramfs|devtmpfs|squashfs|iso9660|nsfs|fuse.*"';
export const noMount =
  'mountpoint!~"/(etc|run|dev|proc|sys|boot)(/.*)?|/var/lib/(kubelet/.+|(docker|containers)/.*(/merged|/shm|zfs/graph/.+|devicemapper/mnt/.+))"';
export const noWire = 'device!~"lo|veth.*|docker.*|br-.*|cali.*|cni.*|flannel.*|tap.*|virbr.*|vnet.*"';
export const noDrive = 'device!~"(dm-|loop|ram|sr|zram|md)[0-9]+"';
