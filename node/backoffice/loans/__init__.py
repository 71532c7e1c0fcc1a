"""The loan book as its officers work with it: applications, arrears and new schedules."""
