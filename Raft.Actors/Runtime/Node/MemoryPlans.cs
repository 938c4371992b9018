using System.Collections.Concurrent;
using Akka.Actor;
using Raft.Actors.Configuration;
using Raft.Actors.Memory;

namespace Raft.Actors.Node;

/// <summary>
/// Finds the memory plan of a node. By default all actor systems of a process share one for its heap. A system with a
/// <c>raft.memory</c> of its own has its own plan, and so has one in a test, which stands for a process.
/// </summary>
internal sealed class MemoryPlans(bool isSimulated) : IExtension
{
    /// <summary>The limit of the heap. Without one it is the memory of the machine.</summary>
    public static readonly long HeapBytes = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes;

    public static readonly MemoryPlan OfProcess = new(HeapBytes, HeapBytes);

    private readonly ConcurrentDictionary<MemoryAmount, MemoryPlan> _own = new();

    public static MemoryPlans Of(ActorSystem system) => Provider.Instance.Apply(system);

    /// <summary>Reads <c>raft.memory</c> and <c>raft.state-share</c>.</summary>
    /// <param name="raft">The settings below <c>raft</c>.</param>
    public static MemoryAmount AmountOf(SettingsReader raft)
    {
        var amount = new MemoryAmount(
            raft.SizeOrAuto("memory", 1 << 20, 64L << 40) ?? HeapBytes,
            raft.SizeOrAuto("state-share", 1 << 20, 64L << 40));
        if (amount.StateBytes is not { } wanted || wanted <= amount.MostStateBytes)
            return amount;
        // This is no error, because an offline tool on a smaller machine reads the same settings.
        raft.Warn(
            "state-share", $"is reduced to {amount.MostStateBytes >> 20} MiB, because raft.memory has only "
            + $"{amount.Bytes >> 20} MiB. Give the process 512 MiB plus 1.25 times the share.");
        return amount with { StateBytes = amount.MostStateBytes };
    }

    public MemoryPlan For(MemoryAmount amount) => amount == new MemoryAmount(HeapBytes) && !isSimulated
        ? OfProcess
        : _own.GetOrAdd(amount, static one => new MemoryPlan(one, HeapBytes));

    private sealed class Provider : ExtensionIdProvider<MemoryPlans>
    {
        public static readonly Provider Instance = new();

        public override MemoryPlans CreateExtension(ExtendedActorSystem system) =>
            new(system.Settings.Setup.Get<NodeEnvironment>().HasValue);
    }
}
