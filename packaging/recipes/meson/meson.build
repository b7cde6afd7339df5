# For the top of the source tarball, where etcd_client.wrap expects it. CMakeLists.txt does the building and installing.
project('etcd_client', 'c',
  version: run_command('sh', 'packaging/version', check: true).stdout().strip(),
  license: 'MIT OR Apache-2.0',
  meson_version: '>=0.60',
)
if host_machine.system() == 'windows'
  error('The wrap does not build for Windows. Install libetcd_client with CMake, vcpkg or Conan.')
endif

cmake = find_program('cmake', native: true)
build = meson.current_build_dir() / 'cmake'
kind = get_option('default_library')

# Without a launcher, which cargo would take for the linker.
compiler = []
foreach word : meson.get_compiler('c').cmd_array()
  compiler += word.endswith('ccache') ? [] : word
endforeach

options = [
  '-DCMAKE_BUILD_TYPE=Release',
  '-DCMAKE_C_FLAGS=' + ' '.join(get_option('c_args')),
  '-DCMAKE_EXE_LINKER_FLAGS=' + ' '.join(get_option('c_link_args')),
  '-DETCD_CLIENT_SHARED=@0@'.format(kind != 'static'),
  '-DETCD_CLIENT_STATIC=@0@'.format(kind != 'shared'),
  '-DETCD_CLIENT_ETCDC=@0@'.format(get_option('etcdc')),
]
foreach name : ['prefix', 'bindir', 'libdir', 'includedir', 'datadir', 'mandir']
  options += '-DCMAKE_INSTALL_@0@:PATH=@1@'.format(name.to_upper(), get_option(name))
endforeach
configured = run_command(cmake, '-S', meson.current_source_dir(), '-B', build, '-GNinja', options,
  env: {'CC': ' '.join(compiler)},
  check: false,
)
if configured.returncode() != 0
  error(configured.stderr())
endif

outputs = []
if kind != 'static'
  outputs += host_machine.system() == 'darwin' ? 'libetcd_client.dylib' : 'libetcd_client.so'
endif
if kind != 'shared'
  outputs += 'libetcd_client.a'
endif
libraries = custom_target('etcd_client',
  output: outputs,
  command: [files('packaging/recipes/meson/build-libraries'), cmake, build, get_option('prefix') / get_option('libdir'), '@OUTDIR@'],
  # Makes the command run again when an option changes.
  depend_files: configure_file(output: 'options', configuration: {'OPTIONS': ' '.join(options)}),
  build_by_default: true,
  console: true,
)
meson.add_install_script(cmake, '--install', build)
install_data('THIRD-PARTY-LICENCES.txt', install_dir: get_option('datadir') / 'doc/libetcd_client')

if kind != 'static'
  meson.override_dependency('etcd_client', declare_dependency(include_directories: 'include', link_with: libraries[0]), static: false)
endif
if kind != 'shared'
  if host_machine.system() == 'darwin'
    needs = ['-Wl,-framework,Security', '-Wl,-framework,CoreFoundation', '-liconv']
  else
    needs = ['-lutil', '-lrt', '-lpthread', '-lm', '-ldl']
  endif
  static = declare_dependency(include_directories: 'include', link_with: libraries[-1], link_args: needs)
  meson.override_dependency('etcd_client', static, static: true)
endif
