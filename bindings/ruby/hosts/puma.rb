workers 2
threads 1, 2
preload_app!
raise_exception_on_sigterm false
