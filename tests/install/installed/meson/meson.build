project('quickstart', 'c')

etcd = dependency('etcd_client', version: '>=0.6') # static: true
executable('quickstart', 'quickstart.c', dependencies: etcd)
