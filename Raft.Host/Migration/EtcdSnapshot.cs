using System.Security.Cryptography;
using Raft.Actors;
using Raft.Actors.Driver;
using Raft.Actors.Machines;
using Raft.Actors.Memory;
using Raft.Actors.Protocol;
using Raft.Actors.Security;
using Raft.Actors.Store;
using Raft.Host.Store;
using Raft.Host.Users;

namespace Raft.Host.Migration;

/// <summary>
/// A snapshot of etcd 3.4 to 3.7, as the first state of a cluster. All checks are done when it is open. Then it writes
/// the same image on every node.
/// </summary>
internal sealed class EtcdSnapshot : IDisposable
{
    private readonly BoltFile _file;

    private EtcdSnapshot(BoltFile file, EtcdUsers users, EtcdKeys keys) => (_file, Users, Keys) = (file, users, keys);

    /// <summary>The keys and leases.</summary>
    public EtcdKeys Keys { get; }

    /// <summary>The users and roles.</summary>
    public EtcdUsers Users { get; }

    /// <summary>What an operator should know before the restore.</summary>
    public IEnumerable<string> Warnings
    {
        get
        {
            if (!_file.HasHash)
                yield return "the file has no hash, so damage in keys and values cannot be found";
            if (Keys.WithLostLease > 0)
                yield return $"{Keys.WithLostLease} keys have a lease that does not exist: they will not expire";
            foreach (var (role, flaw) in Users.LeftOut)
                yield return $"role '{role}' has a permission with {flaw}, which allows nothing: it is left out";
            foreach (var name in Users.WithEmptyPassword)
                yield return $"user '{name}' has an empty password and cannot log in: set one with etcdctl user passwd";
            foreach (var name in Users.LockedOut)
                yield return $"the password of user '{name}' has no hash of bcrypt with a cost up to "
                    + $"{Password.MaxBcryptCost}: set it again with etcdctl user passwd";
        }
    }

    /// <summary>Reads and checks a whole file.</summary>
    /// <param name="file">The file. It must be able to seek, and stay open.</param>
    /// <param name="needsHash">Whether a file without a hash is refused.</param>
    /// <param name="progress">Gets the progress, also that of writing the image.</param>
    /// <exception cref="InvalidDataException">It is damaged, or has something that is above a limit.</exception>
    public static EtcdSnapshot Open(Stream file, bool needsHash, StepProgress progress)
    {
        var database = BoltFile.Open(file, needsHash, progress);
        return new EtcdSnapshot(database, new EtcdUsers(database), EtcdKeys.Read(database, file.Length, progress));
    }

    /// <summary>Why a node with these settings cannot serve the keys, or null.</summary>
    public string? ProblemWith(RaftSettings settings)
    {
        var bytes = Keys.DataBytes + ((Keys.Count + Keys.Leases.Count) * ItemPages.ItemOverhead);
        var (command, state) = (settings.Consensus.MaxCommandBytes, settings.MaxStateBytes);
        return Keys.Largest.Bytes > command
            ? $"the key '{Keys.Largest.Key}' has {Keys.Largest.Bytes} bytes with its value, and raft.max-command-size "
                + $"is {command}. Raise it on all nodes, to a little more than etcd's --max-request-bytes"
            : bytes > state
                ? $"the store needs {bytes} bytes, and raft.max-state-size is {state}. Raise it on all nodes"
                : null;
    }

    /// <summary>What a node with these settings will refuse after the restore, or null.</summary>
    public string? WarningFor(RaftSettings settings) =>
        settings.Memory.LimitOf(MemoryShare.Leases) / LeaseTable.BytesOfLease is var most && Keys.Leases.Count > most
            ? $"the snapshot has {Keys.Leases.Count} leases, and raft.memory has room for {most}: give the nodes more "
                + "memory, or they refuse new leases and may not start"
            : null;

    /// <summary>The record of a backup with this state. A restore of it begins above etcd's revision.</summary>
    public LedgerSnapshot Record(RaftSettings settings)
    {
        var members = settings.InitialConfiguration.In(ClusterConfiguration.EpochOf(Keys.Revision))
            .At(new(HostMachine.KnownLevel, 0));
        // The checksum becomes part of the epoch. So nodes that got different files ignore each other.
        var header = new SnapshotHeader(1, EtcdKeys.Term, 0, members, 0, Crc32C.Of(KeyOfSalts(settings.Secret)));
        return new LedgerSnapshot(
            new NodeBootstrapped(settings.ClusterId, settings.Node, 1, members), EtcdKeys.Term, null, header, [],
            default);
    }

    /// <summary>
    /// Writes the image. Its revision is the position of the restore, and all before it is compacted: a client may have
    /// seen later changes than the snapshot has, so it must read again.
    /// </summary>
    /// <param name="target">Gets the image.</param>
    /// <param name="header">The restored snapshot.</param>
    /// <param name="secret">The secret of the nodes, or null.</param>
    public void WriteImage(Stream target, SnapshotHeader header, ClusterSecret? secret)
    {
        var position = header.Configuration.PositionAt(header.Index);
        Applier.WriteFirstHead(target, header.Index);
        new HostImage(Users.ToImage(KeyOfSalts(secret)), null).WriteTo(target);
        KeyValueImage.Write(
            target, Keys.Count, Keys.Items(), position,
            new StoreHistory(position, LeaseImage.Empty with { Leases = [.. Keys.Leases] }, 0, []));
    }

    public void Dispose() => Keys.Dispose();

    /// <summary>
    /// Salts must be the same on all nodes, so they cannot be random. With the nodes' secret in them, the file alone is
    /// not enough to compute a user's token from the hash of the password.
    /// </summary>
    private byte[] KeyOfSalts(ClusterSecret? secret)
    {
        var tag = new byte[ClusterSecret.TagBytes];
        secret?.Tag("salts for a snapshot of etcd", _file.Digest, tag);
        return SHA256.HashData([.. tag, .. _file.Digest]);
    }
}
