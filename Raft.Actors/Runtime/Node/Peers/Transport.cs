using Akka.Actor;
using Akka.Configuration;
using Raft.Actors.Configuration;
using Raft.Actors.Driver;
using Raft.Actors.Memory;
using Raft.Actors.Protocol;

namespace Raft.Actors.Node;

/// <summary>The limits of an actor system for messages to other machines. Its groups share them.</summary>
internal sealed class Transport : IExtension
{
    // The fields of Akka.Remote's envelope without the paths, those around a request or a result, and the tag.
    private const int FieldBytes = 320;

    private readonly Address _address;

    private Transport(ExtendedActorSystem system)
    {
        const string frame = "akka.remote.dot-netty.tcp.maximum-frame-size";
        var config = system.Settings.Config;
        var bytes = config.HasPath(frame) ? config.GetByteSize(frame) : null;
        FrameBytes = (int)Math.Clamp(bytes ?? 0, AnswerParts.SmallestFrame, int.MaxValue);
        var amount = MemoryPlans.AmountOf(new SettingsReader(config.GetConfig("raft") ?? Config.Empty, "raft"));
        var budget = AnswerMemory.BudgetOf(amount);
        (Outgoing, Incoming, _address) = (new(budget), new(budget), system.Provider.DefaultAddress);
        Memory = MemoryPlans.Of(system).For(amount);
        var counted = Memory.Observe(() => Outgoing.Used + Incoming.Used);
        system.WhenTerminated.ContinueWith(_ => counted.Dispose(), TaskScheduler.Default);
    }

    /// <summary>The memory plan of the system.</summary>
    public MemoryPlan Memory { get; }

    /// <summary>The size of the largest message. Akka.Remote drops a larger one.</summary>
    public int FrameBytes { get; }

    /// <summary>The memory of answers that wait for their callers.</summary>
    public AnswerMemory Outgoing { get; }

    /// <summary>The memory of answers whose parts arrive.</summary>
    public AnswerMemory Incoming { get; }

    public static Transport Of(ActorSystem system) => Provider.Instance.Apply(system);

    /// <summary>The most bytes that a message between two actors has besides its command, query or result.</summary>
    public int EnvelopeBytes(IActorRef one, IActorRef other) => FieldBytes
        + one.Path.ToSerializationFormatWithAddress(_address).Length
        + other.Path.ToSerializationFormatWithAddress(_address).Length;

    /// <summary>The refusal of a request that no frame has room for, or null.</summary>
    /// <param name="call">The request.</param>
    /// <param name="caller">Its sender.</param>
    /// <param name="node">A node, whose path is about as long as the receiver's.</param>
    public CommandAnswer.Refused? RefusalOf(ClientCall call, IActorRef caller, IActorRef node) =>
        call.PayloadBytes() is var bytes && bytes > FrameBytes / 2 && bytes > FrameBytes - EnvelopeBytes(caller, node)
            ? new($"the request has {bytes} bytes, and does not fit into "
                + $"akka.remote.dot-netty.tcp.maximum-frame-size, which is {FrameBytes}")
            {
                Code = RefusalCode.TooLarge,
            }
            : null;

    private sealed class Provider : ExtensionIdProvider<Transport>
    {
        public static readonly Provider Instance = new();

        public override Transport CreateExtension(ExtendedActorSystem system) => new(system);
    }
}
