# Generated from src/client/settings/table.rs by `make generate`. Do not edit.
# frozen_string_literal: true

module EtcdClient
  module Config
    # The kind of each keyword, which decides how its value becomes text.
    SETTERS = {
      wait_for_ready: :flag,
      cluster_id: :text,
      selection: :choice,
      proxy: :text,
      headers: :headers,
      max_redirects: :integer,
      request_timeout: :duration,
      connect_timeout: :duration,
      header_timeout: :duration,
      max_response_bytes: :integer,
      username: :text,
      password: :secret,
      token: :secret,
      ca_file: :path,
      ca_pem: :pem,
      system_roots: :flag,
      cert_file: :path,
      key_file: :path,
      cert_pem: :pem,
      key_pem: :pem,
      key_password: :secret,
      server_name: :text,
      insecure_skip_verify: :flag,
      namespace: :bytes,
      receipts: :bytes,
      batch_reads: :flag,
      batch_writes: :flag,
      batch_transactions: :flag,
      combine_updates: :flag,
      max_mirror_age: :duration,
      protocol: :choice,
      v2_transport: :choice,
      v3_root: :prefix,
      keys_prefix: :prefix,
      new_keys_as_set: :flag,
      quorum_reads: :flag,
      refuse_isolated: :flag,
      resend_sets: :flag,
      operation_label: :flag,
      selection_mode: :choice
    }.freeze

    # The name in the library of each keyword that has another.
    ALIASES = {
      selection_mode: :selection
    }.freeze

    # The settings that false turns off, each with what turns it on.
    OPTIONAL = {
      cluster_id: "up to 16 hexadecimal digits, as in a response",
      proxy: "a URL such as http://host:port",
      headers: "NAME: VALUE, or several with commas between them",
      token: "visible ASCII characters",
      receipts: "a key prefix of at most 64 KiB"
    }.freeze
  end
end
