using Raft.Actors.Consensus;
using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>
/// An input of a node: a signal, a client's request, or the result of an effect. The node handles them in the order of
/// arrival; only reads can pass a write.
/// </summary>
internal readonly struct NodeInput
{
    private NodeInput(Signal? signal, ClientCall? call, ICaller? caller, Func<Signal?>? next) =>
        (Signal, Call, Caller, Next) = (signal, call, caller, next);

    /// <summary>A signal for the role.</summary>
    public Signal? Signal { get; }

    /// <summary>A client's request.</summary>
    public ClientCall? Call { get; }

    /// <summary>The sender of <see cref="Call"/>, which waits for its answer.</summary>
    public ICaller? Caller { get; }

    /// <summary>The callback of a finished effect. It returns a signal for the role, or null.</summary>
    public Func<Signal?>? Next { get; }

    public static NodeInput Of(Signal signal) => new(signal, null, null, null);

    public static NodeInput Of(ClientCall call, ICaller caller) => new(null, call, caller, null);

    public static NodeInput Of(Func<Signal?> next) => new(null, null, null, next);
}
