require "etcd_client/testing"

RSpec.configure { |config| config.include EtcdClient::Testing, :etcd }

RSpec.describe "The test helper under RSpec", :etcd do
  clients = []

  2.times do |number|
    it "gives example #{number} an empty namespace and a running server, and closes its client" do
      expect(clients).to all(be_closed)
      clients << etcd
      expect(etcd.kv.get("", prefix: true)).to be_empty
      etcd.kv.put("a", "1")
      etcd_server.stop
    end
  end
end
