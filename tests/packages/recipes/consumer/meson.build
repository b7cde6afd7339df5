project('use', 'c')

executable('use', '/tests/use.c', dependencies: dependency('etcd_client', version: '>=0.2'), install: true)
