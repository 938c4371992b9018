using System.Text;
using Raft.Actors.Machines;
using Raft.Actors.Replicated;
using Raft.Actors.Store;
using Raft.Host.Security;
using Raft.Host.Store;
using Raft.Host.Users;
using Raft.Specs.Pure.Stores.KeyValue;

namespace Raft.Specs.InProcess.Host.Security;

/// <summary>The hash of the program's state: keys, leases, users, roles, quotas and locks.</summary>
public sealed class HostHashSpecs : IDisposable
{
    private static readonly ReadOnlyMemory<byte>[] Commands =
    [
        KeyValueCodec.Encode(new KeyValueCommand.Put("a", Encoding.UTF8.GetBytes("1"))),
        KeyValueCodec.Encode(new KeyValueCommand.Put("a", Encoding.UTF8.GetBytes("2"))),
        KeyValueCodec.Encode(new KeyValueCommand.Grant(7, 5000)),
        KeyValueCodec.Encode(new KeyValueCommand.Renew([7])),
        KeyValueCodec.Encode(new KeyValueCommand.Put("b", Encoding.UTF8.GetBytes("3"))),
        KeyValueCodec.Encode(new KeyValueCommand.Delete("a")),
        KeyValueCodec.Encode(new KeyValueCommand.Revoke(7)),
        UserJson.Encode(new UserCommand.Add("ana", new NewToken(new byte[32], new string('A', 64)))),
        UserJson.Encode(new UserCommand.Allow("ana", new Grant(Right.Admin, ""))),
        UserJson.Encode(new UserCommand.AddRole("readers")),
        UserJson.Encode(new UserCommand.Permit("readers", new KeyPermission(true, false, [1], [2]))),
        UserJson.Encode(new UserCommand.GiveRole("ana", "readers")),
        UserJson.Encode(new UserCommand.SetQuota("a", 100)),
        new ContainerCommand.Acquire("lock", "ana", 5000).ToBytes(),
    ];

    private readonly KeyValueMachine _keys = new(null, new HistoryLimits(100, 10_000));
    private readonly HostMachine _machine;

    public HostHashSpecs() => _machine = new HostMachine(_keys, new UserView(TimeProvider.System));

    public void Dispose() => _machine.Dispose();

    [Fact]
    public void Each_change_gives_a_new_hash_which_a_restored_node_has_too()
    {
        HashSet<ulong> seen = [_machine.StateHash];
        for (var index = 1; index <= Commands.Length; index++)
        {
            Apply(index);
            using var restored = new HostMachine(new KeyValueMachine(), new UserView(TimeProvider.System));
            restored.Restore(new MemoryStream(DurableStore.BytesOf(_machine.Capture())), index);

            Assert.True(seen.Add(_machine.StateHash), $"command {index} has not changed the hash");
            Assert.Equal(_machine.StateHash, restored.StateHash);
        }
    }

    [Fact]
    public void Users_with_certificates_and_published_addresses_are_in_the_hash_and_in_the_image()
    {
        UserCommand[] changes =
        [
            new UserCommand.Publish(new("node-1", 1, "http://a"), []),
            new UserCommand.Publish(new("node-1", 1, "http://b"), []),
            new UserCommand.AddCertified("kube", KeepsOpen: false), new UserCommand.SetPassword("kube", null),
        ];
        HashSet<ulong> seen = [_machine.StateHash];
        foreach (var change in changes)
        {
            _machine.Apply(new CommandContext(seen.Count, 1), UserJson.Encode(change));
            using var restored = new HostMachine(new KeyValueMachine(), new UserView(TimeProvider.System));
            restored.Restore(new MemoryStream(DurableStore.BytesOf(_machine.Capture())), seen.Count);

            Assert.True(seen.Add(_machine.StateHash), $"{change.Text()} has not changed the hash");
            Assert.Equal(_machine.StateHash, restored.StateHash);
        }

        Assert.All(changes[..3], change => Assert.Equal(4, _machine.LevelOf(UserJson.Encode(change))));
    }

    /// <summary>Nodes of different versions compare it. Another definition needs a new feature level.</summary>
    [Fact]
    public void It_is_the_same_in_all_versions()
    {
        var all = Enumerable.Range(1, Commands.Length).Aggregate(0UL, (sum, index) => sum + Apply(index));

        Assert.Equal("6b913beb5a5bd427", $"{all:x16}");
    }

    [Fact]
    public void The_hash_of_the_keys_at_a_revision_stays_after_later_changes()
    {
        var then = Enumerable.Range(1, 6).Select(index => (Apply(index), _keys.HashAt(0)!.Value).Value).ToList();

        Assert.All(then, hash => Assert.Equal(hash, _keys.HashAt(hash.Revision)));
        Assert.Equal(4, then.Select(hash => hash.Hash).Distinct().Count());
        Assert.Null(_keys.HashAt(7));
    }

    private ulong Apply(int index)
    {
        _machine.Apply(new CommandContext(index, 1, 100L * index) { Level = _machine.Level }, Commands[index - 1]);
        return _machine.StateHash;
    }
}
