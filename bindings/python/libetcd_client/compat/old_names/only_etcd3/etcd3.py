"""Makes `import etcd3` find the layer, in every interpreter that has this folder in its path."""

from libetcd_client.compat._names import replace_stand_in

replace_stand_in("etcd3")
