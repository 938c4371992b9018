using Akka.Actor;
using Raft.Actors.Node;
using Raft.Actors.Protocol;
using Raft.Actors.Timing;

namespace Raft.Actors.Backups;

/// <summary>
/// Asks a certain member of a shard for its log, which a client cannot do. Only the latest request gets its answer.
/// Any thread may use it.
/// </summary>
/// <param name="receiver">The actor that passes the answers to <see cref="Answered"/>.</param>
internal sealed class MemberCalls(IActorRef receiver)
{
    private readonly Dictionary<string, IPeers> _peers = [];
    private readonly Lock _gate = new();
    private (long Call, TaskCompletionSource<ClientAnswer> Answer)? _waiting;
    private long _calls;

    public Task<ClientAnswer> Ask(RaftGroup shard, NodeId member, ReadLog request)
    {
        lock (_gate)
        {
            _waiting = (_calls + 1, SystemTime.NewSource<ClientAnswer>(shard.Time));
            Tell(shard, member, request);
            return _waiting.Value.Answer.Task;
        }
    }

    public void Tell(RaftGroup shard, NodeId member, ReadLog request)
    {
        lock (_gate)
        {
            var call = new ClientCall(++_calls, request, 0);
            if (!_peers.TryGetValue(shard.Name, out var peers))
                peers = _peers[shard.Name] = shard.Own.Peers.ForClient();
            peers.UpdateMembers(shard.Own.Known.Last());
            if (member == shard.Settings.Node)
                shard.Own.Actor.Tell(call, receiver);
            else
                peers.Send(member, call, receiver);
        }
    }

    public void Answered(ClientReturn answer)
    {
        TaskCompletionSource<ClientAnswer>? waiting;
        lock (_gate)
            waiting = _waiting?.Call == answer.Call ? _waiting.Value.Answer : null;
        waiting?.TrySetResult(answer.Answer);
    }
}
