using Raft.Actors.Driver;

namespace Raft.Testing.Simulation;

/// <summary>Flips bits in the files of one node: in its state, its images and its archive.</summary>
internal sealed partial class FaultInjector
{
    // The node can find the damage at any later time. So from the first bit on the others must be a majority.
    private SimulatedNode? _unreliable;
    private int _flippedBits;

    private void FlipBit(Random random)
    {
        if (_unreliable is null && Pick(random) is var chosen && IsWhole() && MayLoseDisk(chosen))
            _unreliable = chosen;
        if (_unreliable is not { } node || _flippedBits == Repairs.Most - 1)
            return;
        var place = random.Next(5) switch
        {
            0 => node.Disk.Archive.FlipBit(random) ? "archive" : null,
            1 or 2 => node.Disk.FlipBit(random) ? "images" : null,
            _ => (_cluster.User as IMachineOnFiles)?.FlipBit(node, random) == true ? "state" : null,
        };
        if (place is null)
            return;
        _flippedBits++;
        _cluster.Count(FaultKinds.FlippedBit);
        _cluster.Say($"a bit flips in the {place} of {node.Id}");
        if (!node.IsUp || random.Next(2) == 0)
            return;
        node.Crash();
        RestartLater(node, random);
    }
}
