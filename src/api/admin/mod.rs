//! Members, users and roles, and maintenance.
