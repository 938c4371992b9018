using System.Text;
using Raft.Actors.Machines;
using Raft.Actors.Replicated;
using Raft.Actors.Store;
using Raft.Host.Security;
using Raft.Host.Users;
using Raft.Specs.Pure.Stores.KeyValue;

namespace Raft.Specs.Tools.Simulation.Store;

/// <summary>Random commands for the state machine of the program: for keys, leases, users, quotas and locks.</summary>
/// <param name="random">The source of all choices.</param>
/// <param name="level">The highest feature level of a command. Below 2 the history does not begin.</param>
/// <param name="revision">About the present revision of the store.</param>
internal sealed class HostCommands(Random random, int level, long revision)
{
    // Texts and bytes order the last two differently.
    private static readonly string[] Letters = ["a", "b", "\uE000", "\U00010000"];

    public ReadOnlyMemory<byte> Next() => random.Next(20) switch
    {
        < 2 when level >= 1 => UserJson.Encode(OfUsers()),
        2 when level >= 1 => OfLocks().ToBytes(),
        3 or 4 when level >= 2 => KeyValueCodec.Encode(new KeyValueCommand.Execute(
            Transaction.Of(new Operation.Put(Encoding.UTF8.GetBytes(Key()), Value()) { Lease = 1 }))),
        5 when level >= 2 => KeyValueCodec.Encode(new KeyValueCommand.Grant(1, 5000)),
        > 9 when level >= 2 => KeyValueCodec.Encode(
            new RandomRequests(random, () => revision, isExtended: level >= StoreLimits.SinceLevel)
            {
                OtherLease = () => Math.Max(1, revision - random.Next(6)) * 128,
            }.Command()),
        _ => KeyValueCodec.Encode(OfOneKey()),
    };

    private KeyValueCommand OfOneKey() => random.Next(6) switch
    {
        0 or 1 => new KeyValueCommand.Delete(Key()),
        2 => new KeyValueCommand.CompareAndPut(Key(), Value(), random.Next(2) * revision),
        _ => new KeyValueCommand.Put(Key(), Value()),
    };

    private UserCommand OfUsers() => random.Next(level >= UserCommand.LevelOfRoles ? 14 : 9) switch
    {
        0 or 1 => new UserCommand.Add(Name(), Token()),
        2 => new UserCommand.SetToken(Name(), Token()),
        3 => new UserCommand.Allow(Name(), new Grant(Right.Write, Key())),
        4 => new UserCommand.Deny(Name(), new Grant(Right.Write, Key())),
        5 => random.Next(2) == 0 ? new UserCommand.Remove(Name()) : new UserCommand.EndTokens(),
        < 9 => new UserCommand.SetQuota(Letters[random.Next(2)], random.Next(3) == 0 ? null : 150),
        9 => new UserCommand.AddRole(Name()),
        10 => new UserCommand.Permit(Name(), new KeyPermission(true, random.Next(2) == 0, [(byte)'a'], null)),
        11 => new UserCommand.GiveRole(Name(), Name()),
        12 => new UserCommand.RemoveRole(Name()),
        _ => new UserCommand.NeedTokens(random.Next(2) == 0),
    };

    private ContainerFrame OfLocks() => random.Next(3) == 0
        ? new(ContainerOp.Release, Name(), [random.Next(1, 4)], [Encoding.UTF8.GetBytes(Name())])
        : new(ContainerOp.Acquire, Name(), [random.Next(100, 2000)], [Encoding.UTF8.GetBytes(Name())]);

    private NewToken Token() => new(
        new byte[16], Convert.ToHexString([(byte)random.Next(8), .. new byte[31]]),
        random.Next(2) == 0 ? null : random.Next(100, 3000));

    private string Name() => random.Next(2) == 0 ? "ana" : "bob";

    private string Key() => string.Concat(random.GetItems(Letters, random.Next(1, 3)));

    private byte[] Value() => [(byte)random.Next(256), .. new byte[random.Next(80)]];
}
