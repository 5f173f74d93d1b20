/**
 * Simplified Chinese for the phrases that servers write, by English template. phrases.js explains the slots.
 * PhrasesTest fails for a phrase that is missing here. Keep a reworded phrase while a supported release writes it.
 * @type {Record<string, string>}
 */
export const chinesePhrases = {
    // Joints between phrases
    "{phrase}; {phrase}": "{0}；{1}",
    "{phrase}, {phrase}": "{0}，{1}",
    "{phrase}. {phrase}": "{0}。{1}",
    "{phrase} and {phrase}": "{0}，{1}",
    "{phrase}, and {phrase}": "{0}，并且{1}",
    "{phrase}, or {phrase}": "{0}，或者{1}",
    "{phrase}; then {phrase}": "{0}；然后{1}",
    "{phrase}: {phrase}": "{0}：{1}",
    "{name}: {phrase}": "{0}：{1}",
    "it {phrase}": "它{0}",
    "the group {phrase}": "该消费者组{0}",
    "{phrase} and {name} more": "{0}，另有 {1} 项",
    "{name} and {name} more": "{0}，另有 {1} 项",
    "{name} at {name}": "{0}（{1}）",
    "topic {name}": "主题 {0}",
    "group {name}": "消费者组 {0}",
    "user {name}": "用户 {0}",
    "run '{text}'": "运行 '{0}'",

    // Servers that do not respond
    "no answer from name server {name} ({text})": "NameServer {0} 无响应（{1}）",
    "no response from broker {name} ({text})": "Broker {0} 无响应（{1}）",
    "no response from controller {name} ({text})": "控制器 {0} 无响应（{1}）",
    "see that it runs there, or name another one with -n": "请确认它正在该地址运行，或用 -n 指定其他 NameServer",
    "it has no address in the network of this host; see advertisedAddresses and networkAliases":
        "它在本机所在的网络中没有地址；请查看 advertisedAddresses 和 networkAliases",
    "check that it is running and reachable from this host": "请确认它正在运行，且本机可以访问",
    "start the name server, or correct the address, TLS and credential options":
        "启动该 NameServer，或更正地址、TLS 和凭据选项",
    "no broker is registered": "没有已注册的 Broker",
    "start one with '{text}'": "用 '{0}' 启动一个",
    "fix the cause and run '{text}' again": "排除原因后再次运行 '{0}'",
    "the console's own credential may not read the cluster": "控制台自身的凭据无权读取集群",
    "a server is down, or could not be checked": "有服务器已停止或未能检查",
    "ask the cluster's operator": "请联系集群的运维人员",

    // Addresses and name servers
    "advertises {name}, which other hosts cannot reach": "对外地址是 {0}，其他主机无法访问",
    "set brokerIP1 to an address that clients can reach": "把 brokerIP1 设为客户端可以访问的地址",
    "if the broker is running, set brokerIP1 to an address that clients can reach and open its port":
        "如果该 Broker 正在运行，请把 brokerIP1 设为客户端可以访问的地址，并开放其端口",
    "advertises an address in network {name}, which no name server has":
        "在网络 {0} 中公布了地址，但没有 NameServer 配置该网络",
    "they have {name}": "它们配置的是 {0}",
    "correct the name in its advertisedAddresses and restart it, or add the network to networkListeners of each name server":
        "更正其 advertisedAddresses 中的网络名称并重启，或把该网络加入每个 NameServer 的 networkListeners",
    "has no address in network {name}, unlike other replicas of its group": "在网络 {0} 中没有地址，而同组的其他副本有",
    "add {name}=HOST:PORT to its advertisedAddresses, and restart it":
        "在其 advertisedAddresses 中加入 {0}=HOST:PORT，然后重启",
    "is registered, but has no address in the network of this host": "已注册，但在本机所在的网络中没有地址",
    "add this network to its advertisedAddresses, under the name that it has in the name servers' networkListeners":
        "把此网络加入其 advertisedAddresses，名称须与 NameServer 的 networkListeners 一致",
    "the controller has no address in the network of this host": "该控制器在本机所在的网络中没有地址",
    "add it to networkAliases of each name server, or run the command in the servers' network":
        "把它加入每个 NameServer 的 networkAliases，或在服务器所在的网络中运行命令",
    "lacks what other name servers have: {phrase}": "缺少其他 NameServer 已有的内容：{0}",
    "broker {name} at [{text}]": "Broker {0}（{1}）",
    "fence on {name}": "{0} 的禁写标记",
    "fence on {name} and {name} more": "{0} 的禁写标记，另有 {1} 项",
    "fence on {name} --topic {name}": "{0} 上主题 {1} 的禁写标记",
    "fence on --topic {name}": "主题 {0} 的禁写标记",
    "list every name server in each broker's namesrvAddr, and give all of them with -n when you make changes":
        "在每个 Broker 的 namesrvAddr 中列出全部 NameServer，修改时也用 -n 指定全部",
    "has missed the removal of {name}, so sends with that group's ordering keys can fail":
        "错过了 {0} 的移除，因此带有该副本组的顺序 Key 的发送可能失败",
    "name servers with the setting peers learn such a change by themselves":
        "配置了 peers 的 NameServer 会自行获知这类变更",
    "fenced on {name} since {name} ({text})": "自 {1} 起在 {0} 上被禁写（{2}）",
    "if the maintenance is over, run '{text}'": "如果维护已结束，请运行 '{0}'",
    "serves HTTP only at {name}, which its other replicas cannot replace": "仅在 {0} 提供 HTTP 服务，其他副本无法接替",
    "set httpServerPort on {name}, and restart that": "在 {0} 上设置 httpServerPort，然后重启",

    // Access control
    "restart it with the userKeyFile of its group; during a rotation, name the other key in otherUserKeyFile":
        "使用其副本组的 userKeyFile 重启；轮换期间，请在 otherUserKeyFile 中指定另一个密钥",
    "the server is running; give --credentials of a user with Get,List on *, and use a host of its allow lists":
        "服务器正在运行；请用 --credentials 指定对 * 有 Get,List 权限的用户，并使用其允许列表中的主机",
    "lacks a change of your own user, so it refuses you at {name}":
        "缺少对你所用用户的一次变更，因此在 {0} 拒绝了你的请求",
    "start the other broker groups, or sign this command with the servers' credential":
        "启动其他副本组，或用服务器的凭据为此命令签名",
    "cannot decrypt the secrets of {name} users, who cannot sign in there":
        "无法解密 {0} 个用户的密钥，这些用户无法在此通过认证",
    "give it the userKeyFile of its group and restart it; if the key is lost, run '{text}' for each user":
        "为它配置其副本组的 userKeyFile 并重启；如果密钥已丢失，请对每个用户运行 '{0}'",
    "admits callers that the replica {name} denies, because it has {text}":
        "会放行被副本 {0} 拒绝的调用方，因为它配置了 {1}",
    "give all replicas of the group the same security settings, and restart those that change":
        "为该组的所有副本使用相同的安全配置，并重启配置有变的副本",
    "serves the requests that access control would deny": "仍在处理本应被访问控制拒绝的请求",
    "once '{text}' shows nothing new, run '{text}'": "待 '{0}' 不再出现新记录后，运行 '{1}'",
    "checks less than other brokers: its access control is {name}": "检查比其他 Broker 宽松：其访问控制模式为 {0}",
    "give all brokers the same authenticationEnabled and authorizationEnabled":
        "为所有 Broker 设置相同的 authenticationEnabled 和 authorizationEnabled",
    "any host can register as a broker there, and so receive the clients' messages":
        "任何主机都可以在此注册为 Broker，从而收到客户端的消息",
    "set authenticationEnabled=true and the servers' innerClientAuthenticationCredentials on each name server":
        "在每个 NameServer 上设置 authenticationEnabled=true 和服务器的 innerClientAuthenticationCredentials",
    "its users differ from those of {name}: {phrase}": "其用户与 {0} 上的不一致：{1}",
    "{name} (only on {name})": "{0}（仅存在于 {1}）",
    "{name} (type or status)": "{0}（类型或状态）",
    "{name} (rights)": "{0}（权限）",
    "{name} (secret)": "{0}（密钥）",
    "give all brokers aclEnable=true and the same ACL 1.0 files; no command copies their accounts":
        "为所有 Broker 设置 aclEnable=true 和相同的 ACL 1.0 文件；没有命令可以复制其中的账号",
    "repeat the last '{text}' or '{text}' command, or copy users that are missing, and were not deleted, with '{text}'":
        "重新执行最近一次 '{0}' 或 '{1}' 命令，或用 '{2}' 复制缺失且未被删除的用户",
    "refuses all HTTP clients on other hosts, because they need a user, and their secret needs TLS":
        "会拒绝其他主机上的所有 HTTP 客户端，因为它们需要用户，而传输密钥需要 TLS",
    "set tls.server.mode=permissive and a certificate, and restart it":
        "设置 tls.server.mode=permissive 和证书，然后重启",
    "has no certificate that HTTP clients on other hosts can verify, and their secret needs TLS":
        "没有可供其他主机上的 HTTP 客户端验证的证书，而传输密钥需要 TLS",
    "set tls.server.certPath and tls.server.keyPath, and restart it":
        "设置 tls.server.certPath 和 tls.server.keyPath，然后重启",
    "the controllers' access rules": "控制器的访问规则",
    "any host that reaches its controller can become a replica and receive all messages":
        "任何能访问其控制器的主机都可以成为副本并收到全部消息",
    "list the brokers and controllers in brokerAllow of each name server, and restart them in turn":
        "在每个 NameServer 的 brokerAllow 中列出 Broker 和控制器，然后逐个重启",
    "its TLS certificate, or an authority's, has ended at {name}": "其 TLS 证书或 CA 证书已于 {0} 过期",
    "its TLS certificate, or an authority's, ends at {name}": "其 TLS 证书或 CA 证书将于 {0} 过期",
    "replace the files in tls.server.certPath and tls.server.keyPath, or in tls.server.trustCertPath; the server reloads them":
        "替换 tls.server.certPath 和 tls.server.keyPath 的文件，或 tls.server.trustCertPath 的文件；服务器会自动重新加载",

    // Disks and storage
    "cannot accept sends: {phrase}": "无法接受发送：{0}",
    "free space; after an I/O error, repair the disk and restart the broker":
        "释放空间；如果发生过 I/O 错误，请修复磁盘并重启 Broker",
    "corrupt messages that consumers have skipped since its start: {name}": "启动以来消费者已跳过 {0} 条损坏的消息",
    "see their positions in the broker's log, and check or replace the disk":
        "在 Broker 日志中查看它们的位置，并检查或更换磁盘",
    "disk is {name}% full, above {name}": "磁盘已用 {0}%，超过 {1}",
    "free space or lower fileReservedTime; as the disk fills, messages are deleted early and then sends are rejected":
        "释放空间或调低 fileReservedTime；磁盘继续写满时，消息会被提前删除，随后发送会被拒绝",
    "the disk of {text} is {name} % full and sends are rejected above {name} %":
        "{0} 所在的磁盘已用 {1}%，超过 {2}% 时拒绝发送",
    "the disk of {text} is {name} % full and sends are rejected, because it was above {name} %":
        "{0} 所在的磁盘已用 {1}%，因曾超过 {2}% 而拒绝发送",
    "messages stay until they are uploaded, so check tieredStoreUrl with pharos storage status, or free disk space":
        "消息在上传之前会一直保留，因此请用 pharos storage status 检查 tieredStoreUrl，或释放磁盘空间",
    "free disk space or lower fileReservedTime": "释放磁盘空间或调低 fileReservedTime",
    "at {name} % sends resume automatically": "降到 {0}% 时发送自动恢复",
    "a background job fails: {text}": "后台任务失败：{0}",
    "the server retries it; see its log for the details, and check its disk":
        "服务器会重试；请在其日志中查看详情，并检查磁盘",
    "the clock has jumped {name} s ahead, and retention follows it after clockJumpHoldSeconds":
        "时钟向前跳变了 {0} 秒，clockJumpHoldSeconds 之后保留时间将按新时钟计算",
    "the clock has jumped {name} s back, and retention follows it after clockJumpHoldSeconds":
        "时钟回拨了 {0} 秒，clockJumpHoldSeconds 之后保留时间将按新时钟计算",
    "if the clock is wrong, correct it before then": "如果时钟有误，请在此之前校正",
    "tiered storage fails: {phrase}": "分级存储出现故障：{0}",
    "the broker retries, but rejects sends once its disk is full": "Broker 会重试，但磁盘写满后将拒绝发送",
    "the commit log exceeds tieredLocalBytes={name}, because the deduplication window of topic {name} keeps the last {name} s of all topics on the local disk":
        "CommitLog 超过了 tieredLocalBytes={0}，因为主题 {1} 的去重窗口使所有主题最近 {2} 秒的消息都留在本地磁盘上",
    "shorten that window, or raise the limit and size the disk for it": "缩短该窗口，或调高上限并相应扩容磁盘",
    "topic {name} keeps no messages for group {name}, which does not exist here":
        "主题 {0} 不会为消费者组 {1} 保留消息，因为该组在此不存在",
    "run '{text}', or name the right groups with '{text}', or end the hold with '{text}'":
        "运行 '{0}'，或用 '{1}' 指定正确的消费者组，或用 '{2}' 结束保留",
    "group {name} holds tiered storage beyond the retention: {phrase}": "消费者组 {0} 使分级存储中的消息超期保留：{1}",
    "group {name} holds {name} MiB of the commit log beyond the retention: {phrase}":
        "消费者组 {0} 使 {1} MiB 的 CommitLog 超期保留：{2}",
    "it has {name} unread messages in topic {name}, and the oldest has waited {name} h of at most {name} h":
        "它在主题 {1} 中有 {0} 条未读消息，最早一条已等待 {2} 小时，上限为 {3} 小时",
    "start its consumers, or let them catch up; if it is no longer needed, run '{text}'":
        "启动其消费者，或等待它们追平；如果不再需要该组，请运行 '{0}'",
    "a message has waited {name} s for its upload to tiered storage": "有消息等待上传到分级存储已达 {0} 秒",
    "unless the tier is new and catching up, check the connection to {name} and its bandwidth":
        "除非分级存储刚启用且仍在追赶，否则请检查到 {0} 的连接和带宽",
    "tiered storage has not returned the age of {name} backlogs in time": "分级存储未及时返回 {0} 处堆积的时长",
    "run '{text}' again; '{text}' shows whether tiered storage fails": "再次运行 '{0}'；'{1}' 会显示分级存储是否有故障",
    "the oldest of its {name} unread messages in topic {name} {phrase}":
        "它在主题 {1} 中有 {0} 条未读消息，最早一条{2}",
    "will be deleted to free space as the disk fills": "将因磁盘将满而被删除",
    "can be deleted at any moment, by the retention of {name}": "随时可能被删除（保留时间为 {0}）",
    "expires in {name} h, by the retention of {name}": "将在 {0} 小时后过期（保留时间为 {1}）",
    "expires in {name} min, by the retention of {name}": "将在 {0} 分钟后过期（保留时间为 {1}）",
    "let it catch up (see '{text}'); to gain time, {phrase}": "等待它追平（见 '{0}'）；要争取时间，可以{1}",
    "start its consumers; to gain time, {phrase}": "启动其消费者；要争取时间，可以{0}",
    "free disk space, or run '{text}', after which a full disk rejects sends instead":
        "释放磁盘空间，或运行 '{0}'，此后磁盘写满时将改为拒绝发送",
    "run '{text}', which needs more storage": "运行 '{0}'，这需要更多存储空间",
    "if it no longer reads the topic, run '{text}'": "如果它不再读取该主题，请运行 '{0}'",

    // Limits of a broker's tables
    "is at {name}% of its limit of {name} {phrase}": "已达到上限的 {0}%，上限为 {1}（{2}）",
    "is at {name}% of its limit of {name} {phrase}, and {name}[{text}] has {name} of them":
        "已达到上限的 {0}%，上限为 {1}（{2}），其中 {3}[{4}] 占 {5}",
    "bytes for tables that a restart restores": "重启后会恢复的表所占的字节数",
    "bytes for all tables": "所有表所占的字节数",
    "remove what is unused, or raise PHAROS_HEAP": "移除不再使用的内容，或调高 PHAROS_HEAP",
    "use fewer consumers, queues or concurrent receive calls, or add a broker group":
        "减少消费者、队列或并发的接收调用，或增加副本组",
    "delete unused ones, limit each user with '{text}', or raise PHAROS_HEAP":
        "删除不再使用的项，用 '{0}' 限制每个用户，或调高 PHAROS_HEAP",
    "topics in a name server's routes": "NameServer 路由中的主题数",
    "delete unused topics, limit each user with '{text}', or raise PHAROS_HEAP of the name servers":
        "删除不再使用的主题，用 '{0}' 限制每个用户，或调高 NameServer 的 PHAROS_HEAP",
    "catalog entries": "元数据目录的条目数",
    "reuse the names of topics, groups and users, because a deleted name keeps its entry":
        "复用主题、消费者组和用户的名称，因为已删除的名称仍占用条目",
    "bytes of heartbeat data": "心跳数据的字节数",
    "name fewer groups and topics, or raise PHAROS_HEAP": "减少消费者组和主题，或调高 PHAROS_HEAP",
    "bytes for the consumers that it remembers over a restart": "为重启而记录的消费者所占的字节数",
    "raise PHAROS_HEAP; the groups of further consumers rebalance after a restart":
        "调高 PHAROS_HEAP；超出部分的消费者所在的组会在重启后重平衡",
    "queue locks": "队列锁的数量",
    "let fewer groups consume in order, or add a broker group": "减少顺序消费的消费者组，或增加副本组",
    "queues that it checks for missing pulls": "检查是否无人拉取的队列数",
    "queues that it checks for stalled consumers": "检查消费是否停滞的队列数",
    "raise PHAROS_HEAP; further queues are not checked": "调高 PHAROS_HEAP；超出的队列不会被检查",
    "groups that were created without a heartbeat since its start": "启动以来未经心跳而创建的消费者组数",
    "create groups with '{text}', or reuse their names; a restart resets the count":
        "用 '{0}' 创建消费者组，或复用其名称；重启后计数清零",
    "ids in deduplication windows": "去重窗口中的 ID 数",
    "wait until some expire, shorten dedup.window, or raise dedupMaxIds":
        "等待部分 ID 过期，缩短 dedup.window，或调高 dedupMaxIds",
    "bytes of lite topics in its memory budget": "轻量主题在内存预算中所占的字节数",
    "remove unused ones, or raise PHAROS_HEAP": "移除不再使用的项，或调高 PHAROS_HEAP",
    "remove unused ones, or raise maxLiteSubscriptionCount": "移除不再使用的项，或调高 maxLiteSubscriptionCount",
    "lite subscriptions": "轻量主题的订阅数",
    "consumer offsets": "消费位点数",
    "pairs of group and topic": "消费者组与主题的组合数",
    "queues with pop state": "有 Pop 状态的队列数",
    "use fewer queues or broadcast clients, delete unused groups, or raise PHAROS_HEAP":
        "减少队列或广播客户端，删除不再使用的消费者组，或调高 PHAROS_HEAP",
    "unacknowledged messages": "未确认的消息数",
    "acknowledge them, or raise PHAROS_HEAP": "确认这些消息，或调高 PHAROS_HEAP",
    "{text} by group and topic": "按消费者组和主题统计的 {0}",
    "delete unused groups and topics, or raise PHAROS_HEAP": "删除不再使用的消费者组和主题，或调高 PHAROS_HEAP",
    "open transactions": "未结束的事务数",
    "bytes for the ids and names of open transactions": "未结束事务的 ID 和名称所占的字节数",
    "end some (see '{text}'), or give the broker more PHAROS_HEAP":
        "结束部分事务（见 '{0}'），或调高 Broker 的 PHAROS_HEAP",
    "gRPC clients": "gRPC 客户端数",
    "share clients, or raise PHAROS_HEAP": "共用客户端，或调高 PHAROS_HEAP",
    "messages that gRPC push consumers hold": "gRPC Push 消费者持有的消息数",
    "bytes of the topics and filters of gRPC clients": "gRPC 客户端的主题和过滤条件所占的字节数",
    "use shorter filters, or raise PHAROS_HEAP": "使用更短的过滤条件，或调高 PHAROS_HEAP",

    // Broker groups that differ
    "is behind the cluster: {phrase}": "落后于集群：{0}",
    "remove that cause, or change the same thing again; the group then catches up by itself":
        "排除该原因，或再次执行相同的变更；之后该副本组会自行追平",
    "is refused by a name server that has missed its return": "被一个错过其回归的 NameServer 拒绝",
    "run '{text}', or the same with --apply": "运行 '{0}'，或改用 --apply",
    "is running, but lacks changes from after its drain or removal": "正在运行，但缺少其排空或移除之后的变更",
    "so the name servers refuse it": "因此被 NameServer 拒绝",
    "create {phrase}": "创建{0}",
    "update {phrase}": "更新{0}",
    "delete {phrase}": "删除{0}",
    "set {name}={name}": "设置 {0}={1}",
    "purge topic {name} before {name}": "清空主题 {0} 中 {1} 之前的消息",
    "delete group {name} with its offsets": "删除消费者组 {0} 及其位点",
    "delete topic {name} with its messages": "删除主题 {0} 及其消息",
    "the setting differs between broker groups: {phrase}": "该配置项在各副本组之间不一致：{0}",
    "the topic differs between broker groups: {phrase}": "该主题在各副本组之间不一致：{0}",
    "the group differs between broker groups: {phrase}": "该消费者组在各副本组之间不一致：{0}",
    "{name} is {phrase}": "{0}：{1}",
    "{name} on {name}": "在 {1} 上为 {0}",
    "{name} on {name} and {name} more": "在 {1} 及另外 {2} 个副本组上为 {0}",
    "not set on {name}": "在 {0} 上未设置",
    "not set on {name} and {name} more": "在 {0} 及另外 {1} 个副本组上未设置",
    "run '{text}', or the same with another value": "运行 '{0}'，也可以改用其他值",
    "run '{text}', or the same with other values": "运行 '{0}'，也可以改用其他值",
    "first check '{text}', because a limit stops the sends of a group whose standbys are down":
        "请先查看 '{0}'，因为备用副本停止时，该上限会使副本组停止接受发送",
    "lacks quotas that other brokers have: {text}": "缺少其他 Broker 已有的配额：{0}",
    "see '{text}', and repeat '{text}' or '{text}' for all brokers":
        "查看 '{0}'，并对所有 Broker 重新执行 '{1}' 或 '{2}'",
    "or copy all that it lacks with '{text}'": "或用 '{0}' 复制它缺少的全部内容",
    "{phrase} waits for a decision, because {phrase}. --apply {phrase}; --keep {phrase}":
        "{0}正在等待决定，因为{1}。--apply 会{2}；--keep 会{3}",
    "the deletion of {phrase}": "{0} 的删除",
    "the purge of {phrase}": "{0} 的清空",
    "the change of topic {name} to {phrase} waits for a decision, because {phrase}. --apply {phrase}; --keep {phrase}":
        "主题 {0} 的变更（{1}）正在等待决定，因为{2}。--apply 会{3}；--keep 会{4}",
    "this broker group may have served that name since": "此副本组此后可能仍以该名称提供过服务",
    "nobody has agreed to lose this broker group's messages": "还没有人同意丢弃此副本组的消息",
    "deletes it with {phrase}": "将其删除，连同{0}",
    "removes {phrase}": "移除{0}",
    "removes the older ones of {phrase}": "移除{0}中较早的部分",
    "keeps {phrase}, also those from before the deletion": "保留{0}，包括删除之前的",
    "keeps {phrase}, also those from before the purge": "保留{0}，包括清空之前的",
    "its offsets, its retries and its {name} dead letters": "它的位点、重试消息和 {0} 条死信",
    "its {name} messages": "它的 {0} 条消息",
    "expires {name} messages": "使 {0} 条消息过期",
    "hides {name} messages": "使 {0} 条消息无法读取",
    "keeps them, with {phrase}": "保留这些消息，并沿用 {0}",
    "{name} read queues": "{0} 个读队列",
    "the broker's retention": "Broker 的保留时间",
    "a retention of {name}": "{0} 的保留时间",
    "it has changed, and {phrase}": "它已变更，且{0}",
    "no running broker group has the change": "运行中的副本组都没有该变更",
    "start the group that has it, or repeat that {text} command, or delete the user and create it again":
        "启动有该变更的副本组，或重新执行 {0} 命令，或删除该用户后重新创建",
    "start the others, or remove those that are gone": "启动其他副本组，或移除已不存在的副本组",
    "the other broker groups are down or disagree on it; start them, or repeat that change":
        "其他副本组已停止或彼此不一致；请启动它们，或重新执行该变更",
    "this store has run under other name servers, and this cluster has had its group at another address, so it counts as a copy; correct namesrvAddr, or to use it here, delete its files {name} and {name}, and restart it":
        "此存储曾在其他 NameServer 下运行，而本集群中它的副本组曾位于另一个地址，因此它被视为拷贝；请更正 namesrvAddr；如果要在此使用，请删除其文件 {0} 和 {1} 后重启",
    "the brokers at {name} and {name} both have this name and id {name}, so the routes alternate between their stores":
        "位于 {0} 和 {1} 的 Broker 都使用此名称和 ID {2}，因此路由在两者的存储之间来回切换",
    "give one of them another brokerName, and restart it": "为其中一个改用其他 brokerName，然后重启",
    "the broker at {name} has a copy of the store of {name}, so it would deliver those messages again":
        "位于 {0} 的 Broker 使用了 {1} 的存储的拷贝，因此会重复投递这些消息",
    "stop the one that is the copy, and keep both directories; if this store is the right one, stop the other broker":
        "停止使用拷贝的那个 Broker，并保留两个目录；如果此存储才是正确的，请停止另一个 Broker",
    "delete the file {name} in this store, and restart this broker": "删除此存储中的文件 {0}，然后重启此 Broker",
    "if it has only got other name servers, delete its file last-cluster instead, and restart it":
        "如果它只是换了 NameServer，请改为删除其文件 last-cluster，然后重启",
    "if it has the wrong disk, mount its own; otherwise start it with an empty directory and run '{text}'":
        "如果挂错了磁盘，请挂载它自己的磁盘；否则用空目录启动它并运行 '{0}'",
    "to rename a group, stop all its brokers first": "要重命名副本组，请先停止它的所有 Broker",
    "the master at {name} has another store than the group had at {name}, so the earlier messages are unavailable":
        "位于 {0} 的主节点所用的存储与该副本组此前在 {1} 的不同，因此之前的消息不可用",
    "restart it with the right disk and storePathRootDir": "使用正确的磁盘和 storePathRootDir 重启它",
    "if it is a new broker, give it another brokerName": "如果它是新的 Broker，请改用其他 brokerName",
    "if the earlier store is lost, run '{text}'": "如果之前的存储已丢失，请运行 '{0}'",

    // Replication
    "has no master": "没有主节点",
    "has no master, so it accepts no messages": "没有主节点，因此不接受消息",
    "has a master that does not respond": "主节点无响应",
    "has no replica that responds": "所有副本均无响应",
    "cannot store messages: {phrase}": "无法存储消息：{0}",
    "cannot confirm messages: {phrase}": "无法确认消息：{0}",
    "is read-only: brokerPermission={name}": "处于只读状态：brokerPermission={0}",
    "is not readable: brokerPermission={name}": "不可读：brokerPermission={0}",
    "is not writable in the routes of {name}": "在 {0} 的路由中不可写",
    "has {name} of {name} replicas running in sync, and minInSyncReplicas is {name}":
        "{1} 个副本中有 {0} 个正在运行且已同步，而 minInSyncReplicas 为 {2}",
    "waits for replica {name}, which is down, until the controllers remove it from the sync state set":
        "正在等待已停止的副本 {0}，直到控制器将其移出同步副本集合",
    "does not show its state to this caller": "不向此调用方显示其状态",
    "has no registered replica, so its messages are unavailable ({phrase})":
        "没有已注册的副本，因此其消息不可用（{0}）",
    "not running": "未运行",
    "running, but not registered with the name servers": "正在运行，但未向 NameServer 注册",
    "it denies this caller: {phrase}": "它拒绝了此调用方：{0}",
    "start its replicas; if the group is gone for good, run '{text}'":
        "启动它的副本；如果该副本组已永久下线，请运行 '{0}'",
    "the broker runs but is refused; follow the instruction in the refusal":
        "该 Broker 正在运行但被拒绝；请按拒绝信息中的说明处理",
    "see this broker's log; it needs the same servers' secret as the others, and must reach the name servers":
        "查看此 Broker 的日志；它需要与其他服务器使用相同的密钥，并且必须能访问 NameServer",
    "If most controllers have lost their state, run '{text}'": "如果多数控制器已丢失状态，请运行 '{0}'",
    "start the name server that runs this controller; elections need a majority":
        "启动运行此控制器的 NameServer；选举需要多数控制器在线",
    "see this name server's log; all need the same controllerDLegerPeers":
        "查看此 NameServer 的日志；所有控制器的 controllerDLegerPeers 必须相同",
    "it knows no leader": "它不知道 Leader 是谁",
    "no controller is the leader, so a failed master is not replaced":
        "没有控制器是 Leader，因此主节点故障后不会被替换",
    "start a majority of the controllers; a new group needs all of them once":
        "启动多数控制器；新建的控制器组需要全部成员同时在线一次",
    "start a majority of the controllers, which then elect one": "启动多数控制器，它们随后会选出主节点",
    "a migration is unfinished; run '{text}' again": "迁移尚未完成；请再次运行 '{0}'",
    "a migration is unfinished; run '{text}' again, or with --abort": "迁移尚未完成；请再次运行 '{0}'，或加上 --abort",
    "is in the sync state set but not registered; if it is down, no send can be confirmed":
        "在同步副本集合中但未注册；如果它已停止，任何发送都无法确认",
    "start it, or start a majority of the controllers, so that the group can go on without it":
        "启动它，或启动多数控制器，使副本组可以在没有它的情况下继续工作",
    "if the Pharos master is down, start it; otherwise {phrase}": "如果 Pharos 主节点已停止，请启动它；否则说明{0}",
    "start the master, or restart a slave with brokerId=0 and a master's brokerRole":
        "启动主节点，或用 brokerId=0 和主节点的 brokerRole 重启一个从节点",
    "free or repair the disks of its sync state set, and start the members that are down; a replica whose disk rejects sends is not elected":
        "清理或修复同步副本集合成员的磁盘，并启动已停止的成员；磁盘拒绝写入的副本不会当选",
    "start the members of its sync state set; if they are lost, run '{text}', which compares the logs and gives up none unless you choose that":
        "启动同步副本集合的成员；如果它们已丢失，请运行 '{0}'，该命令会比较各份日志，未经你选择不会放弃任何一份",
    "running replicas in sync: {name}, minInSyncReplicas: {name}":
        "正在运行且已同步的副本：{0} 个，minInSyncReplicas：{1}",
    "sends are rejected": "发送会被拒绝",
    "sends stop if one more fails": "再有一个副本故障，发送就会停止",
    "start the missing replicas, or add one with an empty store": "启动缺少的副本，或用空存储添加一个副本",
    "see this broker's log, and check that the replicas can reach each other":
        "查看此 Broker 的日志，并确认各副本可以互相访问",
    "start it; if it is gone for good, {phrase}": "启动它；如果它已永久下线，请{0}",
    "remove it with '{text}'": "用 '{0}' 将其移除",
    "start a replica with an empty directory, which takes its place in the sync state set":
        "用空目录启动一个副本，它会接替其在同步副本集合中的位置",
    "is {name} MiB behind its master": "落后主节点 {0} MiB",
    "if the lag in '{text}' does not shrink, check the slave's log, disk and network":
        "如果 '{0}' 中的复制延迟没有缩小，请检查从节点的日志、磁盘和网络",
    "is too old: it supports feature level {name}, and the group uses level {name}, so it gets no messages and is never elected":
        "版本过旧：它支持特性级别 {0}，而副本组使用级别 {1}，因此它收不到消息，也不会当选",
    "is too old: it supports feature level {name}, so the group cannot use the features of level {name}":
        "版本过旧：它支持特性级别 {0}，因此副本组无法使用级别 {1} 的功能",
    "upgrade this replica": "升级此副本",
    "runs a Pharos release before 1.5": "运行的是 1.5 之前的 Pharos 版本",
    "upgrade every server to Pharos 1.5 first, or stop the cluster and start the new release on its data":
        "先把所有服务器升级到 Pharos 1.5，或者停止集群，再用新版本在原有数据上启动",
    "has a corrupt record at offset {name} of its commit log": "其 CommitLog 在偏移量 {0} 处有损坏的记录",
    "keep the other replicas running, so that it can repair itself from them; then check its disk":
        "保持其他副本运行，使它可以自行修复；然后检查其磁盘",
    "lacks unexpired messages: its log starts at offset {name}, that of replica {name} at {name}":
        "缺少未过期的消息：其日志从偏移量 {0} 开始，而副本 {1} 的日志从 {2} 开始",
    "keep replica {name}, and free space on this one's disk": "保留副本 {0}，并释放此副本的磁盘空间",
    "Add a slave with an empty directory to get another complete copy":
        "用空目录添加一个从节点，即可再得到一份完整的数据",
    "It then copies the log again, if minInSyncReplicas other replicas are in sync":
        "之后，如果另有 minInSyncReplicas 个副本已同步，它会重新复制日志",
    "too few replicas: {name} in sync, and minInSyncReplicas is {name}; start the other replicas of {name}":
        "副本不足：已同步 {0} 个，而 minInSyncReplicas 为 {1}；请启动 {2} 的其他副本",
    "connecting to the master": "正在连接主节点",
    "connecting to the master {name}": "正在连接主节点 {0}",
    "catching up with the master": "正在追赶主节点",
    "not connected to the master: {phrase}": "未连接到主节点：{0}",
    "no master of {name} is registered with the name servers": "{0} 没有主节点注册到 NameServer",
    "waiting for the name servers to give its HA address": "正在等待 NameServer 提供其 HA 地址",
    "no role yet: {phrase}": "尚未分配角色：{0}",
    "no controller has responded yet": "还没有控制器响应",
    "no leader among the controllers {name}; a majority of them must run":
        "控制器 {0} 中没有 Leader；必须有多数控制器在运行",
    "the controller has lost its state of this group, so there is no failover":
        "控制器已丢失此副本组的状态，因此无法主从切换",
    "sends get SLAVE_NOT_AVAILABLE, because inSyncReplicas is {name}; start the slaves":
        "发送会得到 SLAVE_NOT_AVAILABLE，因为 inSyncReplicas 为 {0}；请启动从节点",
    "a slave is registered but not connected, and replication from {name} was refused":
        "有从节点已注册但未连接，且来自 {0} 的复制请求被拒绝",
    "so sends get SLAVE_NOT_AVAILABLE": "因此发送会得到 SLAVE_NOT_AVAILABLE",
    "if that is the slave's address, add it to haAllow": "如果这是从节点的地址，请把它加入 haAllow",

    // The second region
    "in the standby region {name}: {phrase}": "位于备用地域 {0}：{1}",
    "start the name servers of that region; a switch or a promotion needs a majority of its controllers":
        "启动该地域的 NameServer；切换或提升需要该地域的多数控制器在线",
    "see this broker's log, and check that the regions can reach each other":
        "查看此 Broker 的日志，并确认两个地域可以互相访问",
    "has saved {name} bytes of messages that the active region lacks": "保存了 {0} 字节主用地域所没有的消息",
    "list them with '{text}', and add --resend or --discard": "用 '{0}' 列出这些消息，再加上 --resend 或 --discard",
    "is moving to region {name}, and accepts no messages until then": "正在切换到地域 {0}，完成前不接受消息",
    "start that region's standbys and controllers, or take the group back with '{text}'":
        "启动该地域的备用副本和控制器，或用 '{0}' 收回该副本组",
    "has no master in its active region {name}": "在其主用地域 {0} 中没有主节点",
    "if that region is lost, run '{text}' with the name of the other one":
        "如果该地域已不可用，请运行 '{0}' 并指定另一个地域的名称",
    "has no standby, so it would be lost with its region": "没有备用副本，因此会随所在地域一起丢失",
    "start brokers with mirrorStandby=true in the other region, and see their logs":
        "在另一个地域用 mirrorStandby=true 启动 Broker，并查看其日志",
    "has no standby that is less than {name} s behind": "所有备用副本都落后至少 {0} 秒",
    "check the link between the regions, and the standbys' disks": "检查地域之间的链路和备用副本的磁盘",
    "admits callers that its master denies, because it has {text}": "会放行被其主节点拒绝的调用方，因为它配置了 {0}",
    "give it the master's security settings, and restart it": "为它使用主节点的安全配置，然后重启",
    "would not keep or accept messages as its master does, because it has {text}":
        "无法像其主节点那样保留或接受消息，因为它配置了 {0}",
    "give it the master's values, and restart it": "为它使用主节点的配置值，然后重启",
    "has deleted unexpired messages that its master has, before log offset {name}":
        "已删除日志偏移量 {0} 之前的未过期消息，而其主节点仍有这些消息",
    "free space on its disk, and start it with an empty directory after '{text}'":
        "释放其磁盘空间，并在运行 '{0}' 之后用空目录启动它",
    "give it the userKeyFile of the other region, and restart it": "为它配置另一个地域的 userKeyFile，然后重启",
    "no master of the other region is known; if that region is lost, see '{text}'":
        "不知道另一个地域的主节点；如果该地域已不可用，请查看 '{0}'",
    "not connected to the master in the other region: {phrase}": "未连接到另一个地域的主节点：{0}",

    // Consumer groups
    "the group is paused": "消费者组已暂停",
    "the group is paused, and retention does not wait for it": "消费者组已暂停，消息仍会按保留时间过期",
    "the group is not paused on {name}; pause it again, or {phrase}": "消费者组在 {0} 上未暂停；请再次暂停，或{1}",
    "keeps making dead letters, {name} in the last {name} minutes": "持续产生死信，最近 {1} 分钟内有 {0} 条",
    "find the cause with '{text}', fix the consumer, and then resend them":
        "用 '{0}' 查明原因，修复消费者，然后重新发送这些死信",
    "several consumers use the client id {text} and get the same queues":
        "多个消费者使用客户端 ID {0}，因而分到相同的队列",
    "client id[{text}] is used by {name} and {name}: {phrase}": "{1} 和 {2} 都在使用客户端 ID [{0}]：{3}",
    "both get the same queues": "两者分到相同的队列",
    "both produce, and replies to the older go to the newer": "两者都在生产，发给较早一方的回复会发到较新的一方",
    "give each process its own instanceName": "为每个进程设置各自的 instanceName",
    "give each process an instanceName of its own": "为每个进程设置各自的 instanceName",
    "members subscribe differently: [{text}]": "成员的订阅关系不一致：[{0}]",
    "client[{text}] subscribes differently from client[{text}]: {phrase}":
        "客户端 [{0}] 与客户端 [{1}] 的订阅关系不一致：{2}",
    "topic[{name}] as [{text}] against [{text}]": "主题 [{0}] 分别为 [{1}] 和 [{2}]",
    "topic[{name}] as nothing against [{text}]": "主题 [{0}] 分别为未订阅和 [{1}]",
    "topic[{name}] as [{text}] against nothing": "主题 [{0}] 分别为 [{1}] 和未订阅",
    "{phrase} and {name} more topics": "{0}，另有 {1} 个主题",
    "give all members the same topics and filters, or use separate groups":
        "让所有成员使用相同的主题和过滤条件，或使用不同的消费者组",
    "client {text} did not report its subscriptions": "客户端 {0} 未上报其订阅关系",
    "check that the consumer is responsive": "确认该消费者能够响应",
    "no member consumes topic {name} any more; its {name} unconsumed messages count as lag only while the group is offline":
        "已没有成员消费主题 {0}；其 {1} 条未消费消息仅在消费者组离线时计入堆积",
    "start its consumers, or run '{text}'": "启动其消费者，或运行 '{0}'",
    "the group is no longer bound to topic {name}, where it has {name} unconsumed messages":
        "消费者组已不再绑定主题 {0}，但在其中还有 {1} 条未消费消息",
    "set {name} again, or run '{text}'": "重新设置 {0}，或运行 '{1}'",
    "the group cannot receive its {name} unconsumed messages, because the type of topic {name} is no longer LITE":
        "消费者组无法接收其 {0} 条未消费消息，因为主题 {1} 的类型已不是 LITE",
    "run '{text}', or delete the group": "运行 '{0}'，或删除该消费者组",

    // Queues without progress
    "queue[{name}] of topic[{name}] was {phrase}": "主题 [{1}] 的队列 [{0}] {2}",
    "queue {name} on {name} was {phrase}": "{1} 上的队列 {0} {2}",
    "queue[{name}] of topic[{name}] was not pulled for {name} s: {phrase}":
        "主题 [{1}] 的队列 [{0}] 已有 {2} 秒无人拉取：{3}",
    "not pulled for {name} s: {phrase}": "已有 {0} 秒无人拉取：{1}",
    "the last pull was refused: {phrase}": "最近一次拉取被拒绝：{0}",
    "the topic may not be read": "该主题不可读",
    "the group may not consume it": "该消费者组不能消费它",
    "no member has it": "没有成员分到该队列",
    "no member has it: members subscribe to different topics, and share out the queues of all":
        "没有成员分到该队列：成员订阅的主题不同，却共同分配所有主题的队列",
    "its owner, client[{text}], {phrase}": "其持有者（客户端 [{0}]）{1}",
    "a member of the broadcast, client[{text}], {phrase}": "一个广播消费的成员（客户端 [{0}]）{1}",
    "is unresponsive": "无响应",
    "pulls others: {phrase}": "在拉取其他队列：{0}",
    "pulls nothing here: {phrase}": "在此没有任何拉取：{0}",
    "pulls nothing: it has not consumed yet what it has, or is suspended":
        "没有任何拉取：它尚未消费完已拉取的消息，或已被挂起",
    "it has fewer pull threads than queues (raise pullThreadNums), or its application has paused this queue or does not poll":
        "它的拉取线程少于队列数（请调高 pullThreadNums），或其应用已暂停此队列，或没有调用 poll",
    "it has not consumed yet what it has of this one, or has paused it":
        "它尚未消费完从此队列拉取的消息，或已暂停此队列",
    "check the consumer that owns the queue; see '{text}'": "检查持有该队列的消费者；见 '{0}'",
    "blocked for {name} s by the message at offset[{name}], which was delivered and is not finished":
        "已被位点 [{1}] 的消息阻塞 {0} 秒，该消息已投递但未处理完",
    "blocked for {name} s by the message at offset[{name}], which was delivered and has expired since":
        "已被位点 [{1}] 的消息阻塞 {0} 秒，该消息在投递后已过期",
    "blocked by the message at offset[{name}], which is not finished after {name} retries":
        "被位点 [{0}] 的消息阻塞，该消息重试 {1} 次后仍未处理完",
    "waiting in one key for {name} s for the message at offset[{name}], which was delivered and is not finished, and does not block other keys":
        "有一个 Key 已等待位点 [{1}] 的消息 {0} 秒，该消息已投递但未处理完，不阻塞其他 Key",
    "waiting in one key for the message at offset[{name}], which is not finished after {name} retries":
        "有一个 Key 在等待位点 [{0}] 的消息，该消息重试 {1} 次后仍未处理完",
    "fix the consumer, or make the message a dead letter with '{text}'": "修复消费者，或用 '{0}' 将该消息转为死信",
    "fix the consumer, or move it on with '{text}'": "修复消费者，或用 '{0}' 推进其位点",
    "not received from for {name} s, although {name} messages wait; the consumers hold {name} others":
        "已有 {0} 秒无人接收，但有 {1} 条消息在等待；消费者持有另外 {2} 条",
    "check that the consumers' listeners return, and that they receive from this broker":
        "确认消费者的监听器能够返回，并且它们会从此 Broker 接收消息",
    "not received from for {name} s, because the broker refuses the group's pops: {phrase}":
        "已有 {0} 秒无人接收，因为 Broker 拒绝该组的 Pop 请求：{1}",
    "held up for {name} s: {name} messages wait for a key that has reached {name}, which includes messages that wait for a retry; its oldest is at attempt {name}":
        "已停滞 {0} 秒：{1} 条消息在等待一个已达到 {2} 的 Key，等待重试的消息也计算在内；其最早的消息正处于第 {3} 次尝试",
    "find the key with '{text}'; then fix or skip its messages, or raise the limit":
        "用 '{0}' 找到该 Key；然后修复或跳过其消息，或调高上限",
    "falling behind for {name} s: the topic's lag on this broker has only grown, from {name} to {name}":
        "已持续落后 {0} 秒：该主题在此 Broker 上的堆积只增不减，从 {1} 增至 {2}",
    "add consumers or threads, or make them faster": "增加消费者或线程，或提高消费速度",
    "not read for {name} s: a consumer on {name} keeps asking for offset[{name}], and does not follow the redirect to offset[{name}]":
        "已有 {0} 秒无人读取：{1} 上的消费者一直请求位点 [{2}]，没有按提示改用位点 [{3}]",
    "set that application's own offset to {name}": "把该应用自己保存的位点设为 {0}",
    "held for {name} s by {name} consumer[{text}], so {name} consumer[{text}] cannot read it":
        "已被 {1} 消费者 [{2}] 占用 {0} 秒，因此 {3} 消费者 [{4}] 无法读取",
    "held for {name} s by {name} consumer[{text}], like {name} more, so {name} consumer[{text}] cannot read it":
        "与另外 {3} 个队列一样，已被 {1} 消费者 [{2}] 占用 {0} 秒，因此 {4} 消费者 [{5}] 无法读取",
    "unless a deploy is changing the group between pull and pop, stop the consumer that does not belong to it":
        "除非正在通过发布切换该组的 Pull 与 Pop 模式，否则请停止不属于该组的消费者",
    "the holder has stopped receiving, and its messages are still invisible":
        "持有者已停止接收，其消息仍处于不可见状态",
    "wait for their invisible time; or, if the holder no longer works on them, deliver them again with '{text}'":
        "等待不可见时间结束；如果持有者已不再处理这些消息，也可以用 '{0}' 重新投递",
    "attempt {name} failed; the next is due at {name}": "第 {0} 次尝试失败；下次尝试时间为 {1}",
    "attempt {name} failed with [{text}]; the next is due at {name}":
        "第 {0} 次尝试失败，原因为 [{1}]；下次尝试时间为 {2}",
    "later messages that wait for it: {name}": "其后有 {0} 条消息在等待它",

    // Order and keys
    "has order per key, but gets messages of topic {name} without a key, such as those of a MessageQueueSelector, which can overtake each other":
        "已按 Key 保序，但收到了主题 {0} 中不带 Key 的消息（例如通过 MessageQueueSelector 发送的），这些消息可能乱序",
    "reads the ordered topic {name} without order, so the messages of one key can overtake each other":
        "以非顺序方式读取顺序主题 {0}，因此同一个 Key 的消息可能乱序",
    "make its consumers ordered": "把其消费者改为顺序消费",
    "if it needs no order, run '{text}'": "如果不需要顺序，请运行 '{0}'",
    "a member pulls topic {name}, and {phrase}": "有成员以拉取模式消费主题 {0}，而 {1}",
    "in topic {name} on {name}, so many messages wait for their keys that later keys wait too":
        "在 {1} 上的主题 {0} 中，等待各自 Key 的消息过多，后面的 Key 也只能等待",
    "fix or skip the messages of the keys in '{text}', or raise the broker's PHAROS_HEAP":
        "修复或跳过 '{0}' 所列 Key 的消息，或调高 Broker 的 PHAROS_HEAP",
    "has waited {name} s in queue {name} of topic {name} on {name} for the earlier messages of moved keys in queue {name} on {name}":
        "在 {3} 上主题 {2} 的队列 {1} 中已等待 {0} 秒，等待已迁移的 Key 留在 {5} 上队列 {4} 中的较早消息",
    "has waited {name} s in lite topics of topic {name} on {name} for the earlier messages of moved names on {name}":
        "在 {2} 上主题 {1} 的轻量主题中已等待 {0} 秒，等待已迁移的名称留在 {3} 上的较早消息",
    "has waited {name} s with {name} of the keys of topic {name} on {name} for the earlier messages of moved keys in queue {name} on {name}":
        "在 {3} 上的主题 {2} 中有 {1} 个 Key 已等待 {0} 秒，等待已迁移的 Key 留在 {5} 上队列 {4} 中的较早消息",
    "has waited {name} s with {name} of the keys of topic {name} on {name} for the earlier messages of moved names on {name}":
        "在 {3} 上的主题 {2} 中有 {1} 个 Key 已等待 {0} 秒，等待已迁移的名称留在 {4} 上的较早消息",
    "message {name} of key {text} on {name} is in its attempt {name}":
        "{2} 上 Key 为 {1} 的消息 {0} 正处于第 {3} 次尝试",
    "let it finish those, or run '{text}'": "等待它消费完这些消息，或运行 '{0}'",
    "start {name}, or run '{text}'": "启动 {0}，或运行 '{1}'",
    "run '{text}', which keeps the order": "运行 '{0}'，该命令会保持顺序",
    "gets keys from gRPC producers and from Pharos's client, which put the same key into different queues":
        "同时收到 gRPC 生产者和 Pharos 客户端发来的 Key，两者会把同一个 Key 放入不同的队列",
    "has its keys in the queues {text}, but its writable queues are {text}": "其 Key 位于队列 {0}，但可写队列是 {1}",

    // Options that do not combine
    "let it pop, as docs/applications/pop.md describes": "按 docs/applications/pop.md 的说明改用 Pop 模式",
    "key.max.inflight cannot be combined with pop.broadcast": "key.max.inflight 不能与 pop.broadcast 同时使用",
    "for a broadcast in order, make the group ordered instead": "如需顺序广播，请改用顺序消费者组",
    "key.max.inflight does not apply to lite topics": "key.max.inflight 不适用于轻量主题",
    "pop.broadcast does not apply to lite topics": "pop.broadcast 不适用于轻量主题",
    "use a group without lite.bind.topic": "使用未设置 lite.bind.topic 的消费者组",
    "an ordered group keeps its order only with key.max.inflight=1 and without key.property":
        "顺序消费者组只有在 key.max.inflight=1 且未设置 key.property 时才能保持顺序",
    "use that, or make the group unordered": "采用这种设置，或把该组改为非顺序消费",
    "a group cannot follow both key.max.inflight and the priorities of a topic":
        "消费者组不能同时遵循 key.max.inflight 和主题的优先级",
    "give it priority.factor=0 to ignore the priorities, or use another group":
        "设置 priority.factor=0 以忽略优先级，或使用其他消费者组",
    "a system group cannot be paused": "系统消费者组不能暂停",
    "use a group of your own": "使用你自己的消费者组",
    "lanes do not apply to a system group": "泳道不适用于系统消费者组",
    "lanes give each message to one group, and pop.broadcast to every client":
        "泳道把每条消息交给一个消费者组，而 pop.broadcast 把它交给每个客户端",
    "remove pop.broadcast, or use no lanes": "移除 pop.broadcast，或不使用泳道",
    "lanes cannot keep the order that key.max.inflight=1 promises": "泳道无法保持 key.max.inflight=1 所保证的顺序",
    "make the group ordered instead, or use no lanes": "改用顺序消费者组，或不使用泳道",
    "lanes do not apply to lite topics": "泳道不适用于轻量主题",
    "let the canary subscribe to some of them instead": "改为让灰度实例订阅其中一部分",
    "lane.match could divide the messages of one key of an ordered group between two groups":
        "lane.match 可能把顺序消费者组中同一个 Key 的消息分给两个组",
    "use lane.percent": "使用 lane.percent",
    "lane.match could divide the messages of one key, which orderly consumers need in order":
        "lane.match 可能拆分同一个 Key 的消息，而顺序消费者需要按顺序接收它们",
    "mark all messages of a key or none, or use lane.percent":
        "同一个 Key 的消息要么全部标记，要么都不标记；或使用 lane.percent",
    "a lane stays closed while it or its base group has broadcasting consumers, each of which must get every message":
        "泳道或其基线组有广播消费者时，泳道保持关闭，因为每个广播消费者都必须收到全部消息",
    "use clustering consumers, or delete the lane": "使用集群消费，或删除该泳道",
    "key.max.inflight does not apply to a consumer that pulls": "key.max.inflight 不适用于拉取模式的消费者",
    "pop.broadcast does not apply to a consumer that pulls": "pop.broadcast 不适用于拉取模式的消费者",

    // Lanes
    "is an ordinary group on {name}, where both it and {name} receive every message":
        "在 {0} 上是普通消费者组，它和 {1} 在那里都会收到每条消息",
    "cannot open: {phrase}": "无法开启：{0}",
    "has no order: {phrase}": "无法保证顺序：{0}",
    "its base group {name} does not exist": "其基线组 {0} 不存在",
    "create that group, delete the lane, or run '{text}'": "创建该消费者组，删除该泳道，或运行 '{0}'",
    "{name} cannot both be a lane and have lanes; give all lanes the same base group":
        "{0} 不能既是泳道又拥有泳道；请让所有泳道使用同一个基线组",
    "{name} cannot be the base group, because {phrase}": "{0} 不能作为基线组，因为{1}",
    "change one of the two groups": "修改两个消费者组中的一个",
    "subscribes to {text}, but its base group {name} to {text}": "订阅了 {0}，而其基线组 {1} 订阅的是 {2}",
    "give both the same subscriptions; no group gets a message that its owner's filter rejects":
        "让两者使用相同的订阅关系；消息被其所属组的过滤条件排除后，任何组都不会收到它",
    "can leave retries, which the polling consumers of its base group {name} do not read":
        "可能留下重试消息，而其基线组 {0} 的轮询式消费者不会读取它们",
    "use the same kind of consumer in both groups": "在两个消费者组中使用同一类消费者",
    "group {name} got it, because no lane that was open then selects it":
        "由消费者组 {0} 接收，因为当时开启的泳道都没有选中它",
    "lane {name} got it, because it has {text}": "由泳道 {0} 接收，因为它带有 {1}",
    "lane {name} got it, because its hash is in the lane's {name}%":
        "由泳道 {0} 接收，因为其哈希值落在该泳道的 {1}% 之内",
    "handed it back to {name}": "已交还给 {0}",

    // A message's timeline
    "by {name}": "由 {0} 发送",
    "by {name} ({text})": "由 {0}（{1}）发送",
    "by {name} of producer group {text}": "由生产者组 {1} 的 {0} 发送",
    "by {name} ({text}) of producer group {text}": "由生产者组 {2} 的 {0}（{1}）发送",
    "queue {name}, offset {name}": "队列 {0}，位点 {1}",
    "in {name}": "位于 {0}",
    "as a half message": "作为半消息等待",
    "for the producer's decision": "等待生产者提交或回滚",
    "until {name}": "等待至 {0}",
    "until {name}, as the timer {text}": "等待至 {0}，定时消息名称为 {1}",
    "the transaction was committed": "事务已提交",
    "no producer decided the transaction in time": "没有生产者及时提交或回滚该事务",
    "the transaction has ended without a commit": "事务已结束，未提交",
    "it no longer waits, and the search for its successor reached a limit":
        "它已不再等待，且查找其后续记录时达到了上限",
    "it was recalled, or a drain moved it to another broker": "它已被撤回，或在排空时被转移到其他 Broker",
    "it was replaced, cancelled or recalled, or a drain moved it to another broker":
        "它已被替换、取消或撤回，或在排空时被转移到其他 Broker",
    "no consumer group reads this topic here": "此处没有消费者组读取该主题",
    "only the last {name} records have their states shown": "仅显示最后 {0} 条记录的状态",
    "a retry or dead letter has its id, but may be a copy of another record with that id":
        "有重试消息或死信带有它的 ID，但也可能来自同一 ID 的另一条记录",
    "a copy of a record that this broker does not have: {phrase}": "来自此 Broker 上不存在的记录：{0}",
    "but its retries cannot be searched": "但无法查找它的重试消息",
    "but a retry or dead letter on {name} may be its copy": "但 {0} 上的某条重试消息或死信可能来自它",
    "moved to {name}": "已移入 {0}",
    "moved to {name}, because it had expired": "因已过期而移入 {0}",
    "sent back for retry {name}": "已发回，等待第 {0} 次重试",
    "sent to {name}": "已发送到 {0}",
    "retry {name} is due at {name}": "第 {0} 次重试的时间为 {1}",
    "its retry no longer waits here; a drain may have moved it": "它的重试消息已不在此等待，可能在排空时被转移",
    "its dead letter was dropped or has expired": "它的死信已被丢弃或已过期",
    "'{text}' delivers it again": "可用 '{0}' 重新投递",
    "broadcasting consumers keep their offsets themselves": "广播消费者自行保存位点",
    "consumed, filtered out or skipped; no present consumer is known to have read it":
        "已被消费、过滤或跳过；无法确认当前有消费者读取过它",
    "it matches the present filter": "它符合当前的过滤条件",
    "it does not match the present filter": "它不符合当前的过滤条件",
    "it does not match the filter {text}": "它不符合过滤条件 {0}",
    "but its members' filters differ or cannot be evaluated": "但各成员的过滤条件不一致或无法求值",
    "a pull has passed it": "拉取已越过它",
    "the index of its lite topic cannot be read": "无法读取其轻量主题的索引",
    "it is in no lite topic; it has no name, or its name has expired":
        "它不属于任何轻量主题：它没有名称，或其名称已过期",
    "acknowledged, unless a subscription or a reset has moved the group past it":
        "已确认，除非订阅或重置位点使消费者组越过了它",
    "the group has not reached it in its lite topic": "消费者组在其轻量主题中尚未消费到它",
    "it waits for its next delivery": "正在等待下一次投递",
    "delivery {name} is invisible until {name}": "第 {0} 次投递在 {1} 之前不可见",
    "delivery {name} was not acknowledged by {name}": "第 {0} 次投递在 {1} 之前未被确认",
    "the group has moved past offset {name}": "消费者组已越过位点 {0}",
    "a consumer has pulled it, and has not committed its offset yet": "消费者已拉取它，但尚未提交位点",
    "the group has left {name} before it: no online member subscribes to it":
        "消费者组在消费到它之前已不再消费 {0}：没有在线成员订阅该主题",
    "it is in {name}": "它位于 {0}",
    "the group has no offset in its queue yet": "消费者组在其所在队列中还没有位点",
    "the group is at offset {name} of {name}": "消费者组位于 {1} 的位点 {0}",
    "has no registered consumer": "没有已注册的消费者",
    "it waits for message {name} of its key {text}": "正在等待同一 Key（{1}）的消息 {0}",
    "its queue is consumed in order, so it waits for message {name} at offset {name}":
        "其所在队列按顺序消费，因此正在等待位点 {1} 的消息 {0}",
    "whose delivery {name} is invisible until {name}": "该消息的第 {0} 次投递在 {1} 之前不可见",
    "which waits for its next delivery": "该消息正在等待下一次投递",
    "keys have moved to its queue, so it waits until the group has finished their former queue; '{text}' names that queue":
        "有 Key 迁入其所在队列，因此要等消费者组消费完这些 Key 原来的队列；'{0}' 会指出该队列",
    "it expired at {name}, and became a dead letter": "它已于 {0} 过期，并成为死信",
    "it expired at {name}, and was dropped": "它已于 {0} 过期，并被丢弃",
    "it expired at {name}, and becomes a dead letter when the group reaches it":
        "它已于 {0} 过期，消费者组消费到它时将成为死信",
    "it expired at {name}, and is dropped when the group reaches it": "它已于 {0} 过期，消费者组消费到它时将被丢弃",
    "consumed, or dropped because it expired at {name}": "已被消费，或因在 {0} 过期而被丢弃",
    "client {name} sent it in {name} ms, as producer group {text}": "客户端 {0} 以生产者组 {2} 发送成功，耗时 {1} 毫秒",
    "client {name} failed to send it in {name} ms, as producer group {text}":
        "客户端 {0} 以生产者组 {2} 发送失败，耗时 {1} 毫秒",
    "client {name} received it after {name} retries": "客户端 {0} 收到了它，此前重试 {1} 次",
    "client {name} processed it in {name} ms": "客户端 {0} 处理成功，耗时 {1} 毫秒",
    "client {name} failed to process it in {name} ms": "客户端 {0} 处理失败，耗时 {1} 毫秒",
    "client {name} ended the transaction with {name}": "客户端 {0} 以 {1} 结束了事务",
    "client {name} recalled it": "客户端 {0} 撤回了它",
    "client {name} failed to recall it": "客户端 {0} 撤回失败",
    "client {name} wrote an unreadable record in trace message {name}":
        "客户端 {0} 在轨迹消息 {1} 中写入了无法解析的记录",
    "this broker does not report what consumer groups have done with it": "此 Broker 不报告各消费者组对它的处理情况",
    "no broker has found the message; it may have expired": "所有 Broker 都未找到该消息，它可能已过期",
    "trace records were not read: {phrase}": "未能读取轨迹记录：{0}",
    "the search reached a limit, so further messages may match": "搜索达到了上限，可能还有其他匹配的消息",
    "only {name} of {name} consumer groups are shown": "共 {1} 个消费者组，仅显示 {0} 个",
    "not all ordering keys were searched: {phrase}": "未搜索全部顺序 Key：{0}",
    "ordering keys were not searched: {phrase}": "未搜索顺序 Key：{0}",
    "only the newest {name} messages were searched for this ordering key; '{text}' searches all":
        "仅在最新的 {0} 条消息中搜索了此顺序 Key；'{1}' 可搜索全部消息",

    // Drains
    "no other writable broker has these topics: {phrase}. Start another broker and run '{text}'":
        "没有其他可写的 Broker 拥有这些主题：{0}。请再启动一个 Broker 并运行 '{1}'",
    "ordered topics: {phrase}. Their keys move to other queues, so newer messages can overtake older ones; {name} says when keys move in order. Remove {name} from any ORDER_TOPIC_CONFIG entry":
        "顺序主题：{0}。它们的 Key 会迁移到其他队列，因此新消息可能先于旧消息被消费；{1} 说明了 Key 何时按顺序迁移。请从所有 ORDER_TOPIC_CONFIG 条目中移除 {2}",
    "topics with deduplication: {phrase}. Repeats of the messages on {name} are dropped only while it runs, so stop it after their windows":
        "开启了去重的主题：{0}。只有 {1} 运行时，其上消息的重复发送才会被丢弃，因此请在去重窗口结束后再停止它",
    "could not be checked: {phrase}": "未能检查：{0}",
    "ignored: {phrase}": "已忽略：{0}",
    "ignored: {phrase} has unconsumed messages": "已忽略：{0} 有未消费的消息",
    "keys move without order: {phrase}": "Key 的迁移不保证顺序：{0}",
    "group {name} on {name}": "消费者组 {0}（主题 {1}）",
    "groups of {name}": "{0} 的消费者组",
    "lite topics of {name}": "{0} 的轻量主题",
    "name server {name}": "NameServer（{0}）",
    "name servers": "各 NameServer",
    "slave {name}": "从节点 {0}",
    "replica {name}": "副本 {0}",
    "stop-write at {name}": "{0} 上的停写",
    "producer {name} to {name}": "生产者 {0}（主题 {1}）",
    "producers of {name}": "{0} 的生产者",
    "pop consumers": "Pop 消费者",
    "delayed messages": "延迟消息",
    "timer messages": "定时消息",
    "final check": "最终检查",
    "{name} endpoint {name}": "{0} 接入点 {1}",
    "gRPC clients of {name}": "{0} 的 gRPC 客户端",
    "gRPC producers at {name}": "{0} 上的 gRPC 生产者",
    "brokerPermission allows writes": "brokerPermission 允许写入",
    "brokerPermission allows writes after an election": "选举之后 brokerPermission 将允许写入",
    "the drain changes it last, so that send-backs succeed": "排空最后才修改它，使消费失败的消息仍能发回",
    "routes producers to the broker": "仍把生产者路由到该 Broker",
    "accepted until permissionGraceSeconds have passed": "在 permissionGraceSeconds 结束之前仍会接受",
    "confirming that no more messages arrive": "正在确认不再有消息到达",
    "confirming that they have left": "正在确认它们已离开",
    "wrote within the last {name}s": "在最近 {0} 秒内有写入",
    "waiting for {name}s without a write": "正在等待连续 {0} 秒没有写入",
    "keep an old route, and their sends are refused; restart them, or run '{text}' and raise permissionGraceSeconds above their refresh interval; or use --ignore-topic {name}":
        "仍在使用旧路由，其发送被拒绝；请重启它们，或运行 '{0}' 并把 permissionGraceSeconds 调到高于其路由刷新间隔；或使用 --ignore-topic {1}",
    "use --ignore-topic {name}": "使用 --ignore-topic {0}",
    "use --ignore-group {name}": "使用 --ignore-group {0}",
    "use --ignore-endpoint {name}": "使用 --ignore-endpoint {0}",
    "{phrase}; or {phrase}": "{0}；或者{1}",
    "see '{text}'": "查看 '{0}'",
    "{name} unconsumed": "{0} 条未消费",
    "{name} unconsumed in lite topics": "轻量主题中有 {0} 条未消费",
    "{name} unconsumed in the parent's queues; consume them, or run '{text}' if the group now reads only lite topics":
        "父主题的队列中有 {0} 条未消费；请消费它们；如果该组现在只读取轻量主题，请运行 '{1}'",
    "{name} are in removed queues": "其中 {0} 条位于已移除的队列",
    "the group is offline, or it pops: start it if it is stopped":
        "该消费者组已离线，或使用 Pop 模式：如果它已停止，请启动它",
    "no member subscribes to the topic: '{text}' can skip them, and '{text}' removes its offsets":
        "没有成员订阅该主题：'{0}' 可以跳过这些消息，'{1}' 可以移除其位点",
    "{name} messages and no consumer group; consume them": "有 {0} 条消息，但没有消费者组；请消费它们",
    "{name} messages in lite topics that no group reads; subscribe to them":
        "有 {0} 条消息位于没有消费者组读取的轻量主题中；请订阅它们",
    "{name} messages in no lite topic; consume them with a group that is not bound":
        "有 {0} 条消息不属于任何轻量主题；请用未绑定的消费者组消费它们",
    "{name} wait for a retry": "{0} 条正在等待重试",
    "which --handover moves": "可用 --handover 转移",
    "stay to keep their order: fix the consumer, or run '{text}'": "为保持顺序而留在原处：请修复消费者，或运行 '{0}'",
    "{name} pending": "{0} 条待投递",
    "{name} pending, including retries": "{0} 条待投递，包括重试消息",
    "--handover moves them": "可用 --handover 转移",
    "{name} left to verify": "还有 {0} 条待核实",
    "popped messages may still be redelivered": "已 Pop 的消息仍可能被重新投递",
    "the broker does not report the messages that this feature holds": "该 Broker 不报告此功能所持有的消息",
    "{name} half messages await the transaction check; keep their producers online":
        "{0} 条半消息正在等待事务回查；请保持其生产者在线",
    "{name} open; keep their producers online, or see '{text}'": "{0} 个事务未结束；请保持其生产者在线，或查看 '{1}'",
    "{name} dead letters of group {name}": "消费者组 {1} 的 {0} 条死信",
    "{name} dead letters of group {name} have moved to another broker": "消费者组 {1} 的 {0} 条死信已转移到其他 Broker",
    "{name} dead letters of group {name} are on the broker; the drain moves them at its end":
        "消费者组 {1} 有 {0} 条死信在该 Broker 上；排空结束时会转移它们",
    "{name} dead letters stay on the broker: {phrase}": "{0} 条死信留在该 Broker 上：{1}",
    "{name} cannot drop the messages that were handed over: those that become due while it runs, also after a restart, are delivered twice":
        "{0} 无法丢弃已转移的消息：在它运行期间（包括重启之后）到期的消息会被投递两次",
    "{name} producers keep their first route, which leads to this broker: {phrase}; restart them during the drain":
        "{0} 个生产者一直使用最初的路由，该路由指向此 Broker：{1}；请在排空期间重启它们",
    "{name} clients enter the cluster only through this broker: {phrase}; give them the address of another broker or of a load balancer":
        "{0} 个客户端只通过此 Broker 接入集群：{1}；请为它们配置其他 Broker 或负载均衡器的地址",
    "handover of delay level {name} failed: {phrase}": "转移延迟级别 {0} 的消息失败：{1}",
    "handover of timed messages failed: {phrase}": "转移定时消息失败：{0}",
    "handover of the retries of pop consumers failed: {phrase}": "转移 Pop 消费者的重试消息失败：{0}",
    "has saved messages that the active region lacks; send them with '{text}' while the broker accepts writes, or delete them with --discard":
        "保存了主用地域所没有的消息；请在 Broker 仍接受写入时用 '{0}' 发送它们，或用 --discard 删除",
    "replica {name} {phrase}": "副本 {0} {1}",
    "the replica {name} could not be checked; after a promotion, it may have messages that the active region lacks":
        "未能检查副本 {0}；提升之后，它可能有主用地域所没有的消息",
};
