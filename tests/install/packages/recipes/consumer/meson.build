project('use', 'c')

etcd_client = dependency('etcd_client', version: '>=0.6')
executable('use', '/tests/use.c', dependencies: etcd_client, install: true)
