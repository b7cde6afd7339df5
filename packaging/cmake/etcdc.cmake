# Builds etcdc into `tree`, unless that is prebuilt, and installs it with its manual page and shell completions.

set(program_name etcdc${CMAKE_EXECUTABLE_SUFFIX})
set(program "${tree}/bin/${program_name}")
if(TARGET etcd_client_cargo)
    file(GLOB_RECURSE sources CONFIGURE_DEPENDS src/*.rs cli/src/*.rs)
    add_custom_command(OUTPUT "${program}"
        COMMAND "${CMAKE_COMMAND}" -Dis_etcdc=TRUE -P "${PROJECT_BINARY_DIR}/run-cargo.cmake"
        COMMAND "${CMAKE_COMMAND}" -E copy "${built}/${program_name}" "${program}"
        DEPENDS ${sources} build.rs Cargo.toml Cargo.lock cli/Cargo.toml "${PROJECT_BINARY_DIR}/run-cargo.cmake"
        COMMENT "Building etcdc with cargo"
        USES_TERMINAL VERBATIM)
    add_custom_target(etcdc ALL DEPENDS "${program}")
    # Both builds use one folder of cargo's.
    add_dependencies(etcdc etcd_client_cargo)
elseif(NOT EXISTS "${program}")
    message(FATAL_ERROR "ETCD_CLIENT_PREBUILT names ${tree}, which has no bin/${program_name}. Switch off ETCD_CLIENT_ETCDC.")
endif()

if(NOT ETCD_CLIENT_INSTALL)
    return()
endif()

install(PROGRAMS "${program}" TYPE BIN ${runtime})
install(FILES docs/man/etcdc.1 DESTINATION "${CMAKE_INSTALL_MANDIR}/man1" ${runtime})
set(completion cli/completions/etcdc)
install(FILES ${completion}.bash DESTINATION "${CMAKE_INSTALL_DATADIR}/bash-completion/completions" RENAME etcdc ${runtime})
install(FILES ${completion}.zsh DESTINATION "${CMAKE_INSTALL_DATADIR}/zsh/site-functions" RENAME _etcdc ${runtime})
install(FILES ${completion}.fish DESTINATION "${CMAKE_INSTALL_DATADIR}/fish/vendor_completions.d" ${runtime})
