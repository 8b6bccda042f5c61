<!-- SPDX-License-Identifier: Apache-2.0 -->
<!-- For simulator campaigns, where the warnings about injected faults would bury the results. -->
<configuration>
  <root level="OFF"/>
</configuration>
