"""The APIs of python-etcd3 and python-etcd, on this package. A program switches by its imports:

    from libetcd_client.compat import etcd3
    from libetcd_client.compat import etcd

For code that cannot be edited, call `install()` before that code is imported, or start it by `python -m libetcd_client.compat`.
Or put the folder old_names into PYTHONPATH. Nothing else makes `import etcd3` or `import etcd` find these layers.
"""

from ._names import install

__all__ = ["install"]
