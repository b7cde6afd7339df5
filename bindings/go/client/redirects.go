package client

// CheckRedirectFunc returns an error if a request must not follow its redirect number via, counted from 1.
// New calls it with rising numbers to find the limit. It is not called during a request.
type CheckRedirectFunc func(via int) error

// DefaultCheckRedirect allows ten redirects.
var DefaultCheckRedirect CheckRedirectFunc = allowTenRedirects

func allowTenRedirects(via int) error {
	if via <= 10 {
		return nil
	}
	return ErrTooManyRedirects
}

// Neither the library nor the original ever follows more.
const mostRedirects = 99

type redirectLimit struct {
	allowed  int
	exceeded error
}

func findRedirectLimit(check CheckRedirectFunc) redirectLimit {
	if check == nil {
		check = DefaultCheckRedirect
	}
	for allowed := range mostRedirects {
		if err := check(allowed + 1); err != nil {
			return redirectLimit{allowed, err}
		}
	}
	return redirectLimit{mostRedirects, ErrTooManyRedirects}
}

// In etcd.Config, 0 stands for the default.
func (limit redirectLimit) setting() int {
	if limit.allowed == 0 {
		return -1
	}
	return limit.allowed
}
