// SPDX-License-Identifier: Apache-2.0

// build/install-franz-go builds each Go file here as a program of its own.
module tidemark.test/franz-go-clients

go 1.25.0

require github.com/twmb/franz-go v1.21.6
