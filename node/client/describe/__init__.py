"""What people read of modules, made from their schemas: no code here knows a particular one."""
