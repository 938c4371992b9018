using Akka.Actor;
using Raft.Actors.Driver;
using Raft.Actors.Protocol;

namespace Raft.Actors.Node;

/// <summary>
/// Sends the answers of a node. Small answers to the same caller share a message. For a caller on another machine,
/// <see cref="OutgoingAnswers"/> decides about large ones.
/// </summary>
internal sealed class NodeAnswers
{
    private readonly IActorRef _node;
    private readonly Func<TimeSpan> _clock;
    private readonly Func<object, int> _envelopeBytes;
    private readonly Action<IActorRef, object> _tell;
    private readonly OutgoingAnswers _outgoing;
    private readonly SharedMessages<IActorRef, ClientReturn> _shared;

    public NodeAnswers(IActorRef node, NodeSetup setup, Transport transport, HostWindows windows)
    {
        (_node, _clock) = (node, setup.Clock);
        _envelopeBytes = caller => transport.EnvelopeBytes(node, (IActorRef)caller);
        _outgoing = new OutgoingAnswers(transport.Outgoing, transport.FrameBytes, setup.Random);
        _tell = (to, answer) => windows.Send(setup.Group, to, answer, node);
        _shared = new((to, answers) => _tell(to, ReturnBatch.Of(answers)));
    }

    /// <summary>The time to call <see cref="Expire"/>, or null.</summary>
    public TimeSpan? DueAt => _outgoing.DueAt;

    /// <summary>Returns the caller that waits for an answer, or null if the request is answered already.</summary>
    public Caller? Admit(IActorRef who, ClientCall call)
    {
        if (!who.IsRemote() || _outgoing.Admit(who, call) is not { } answer)
            return new Caller(who, call, this);
        Send(who, call, answer);
        return null;
    }

    public void Fetch(IActorRef who, FetchPart fetch) => _tell(who, _outgoing.Fetch(who, fetch, _clock()));

    public void Release(IActorRef who, ReleaseAnswer release) => _outgoing.Release(who, release);

    public void Expire() => _outgoing.Expire(_clock());

    /// <summary>Sends the answers that share messages.</summary>
    public void SendShared() => _shared.Send();

    /// <summary>Drops the large answers, because the node stops or is suspended.</summary>
    public void Clear() => _outgoing.Clear();

    private void Send(IActorRef who, ClientCall call, ClientAnswer answer)
    {
        if (call.Call == 0)
        {
            _tell(who, answer);
            return;
        }

        var numbered = new ClientReturn(call.Call, answer) { ReadsBatches = true };
        if (numbered.PayloadBytes() is { } bytes)
            _shared.Add(who, numbered, bytes);
        else
            who.Tell(numbered, _node);
    }

    /// <summary>The sender of a request.</summary>
    public sealed class Caller(IActorRef who, ClientCall call, NodeAnswers answers) : ICaller
    {
        public IActorRef Who => who;

        public object Client => who;

        public bool IsInProcess => !who.IsRemote();

        public void Dismiss() => Forwarded();

        public void Answer(ClientAnswer answer) => answers.Send(who, call, who.IsRemote()
            ? answers._outgoing.Answer(who, call, answer, answers._envelopeBytes, answers._clock())
            : answer);

        /// <summary>The leader answers instead of this node.</summary>
        public void Forwarded()
        {
            if (who.IsRemote())
                answers._outgoing.Forwarded(call);
        }
    }
}
