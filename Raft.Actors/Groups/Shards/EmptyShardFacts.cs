using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Event;
using Microsoft.Data.Sqlite;
using Raft.Actors.Driver;
using Raft.Actors.Node;
using Raft.Actors.Storage;

namespace Raft.Actors;

/// <summary>
/// Collects the facts for each <see cref="EmptyShardCheck"/> of a process. Only empty nodes ask, and the first one of a
/// set reads the folder for all.
/// </summary>
/// <param name="system">The actor system of the plug-ins.</param>
/// <param name="isStarted">Whether the program has started a group. It may do so at any time.</param>
internal sealed class EmptyShardFacts(ActorSystem system, Func<string, bool> isStarted)
{
    private readonly ConcurrentDictionary<(string Journal, string Owner, int Count), SetFolder> _sets = [];

    /// <summary>Gives a node the doubts of its set, or of a set with its name.</summary>
    public NodeSetup AddTo(NodeSetup setup)
    {
        var (name, settings) = (setup.Group, setup.Settings);
        if (settings.Shard is not { } shard)
        {
            var shards = new Lazy<List<string>>(() => StoredShardsOf(name, settings));
            return setup with
            {
                HostVeto = () => shards.Value is [] || shards.Value.Any(isStarted)
                    ? null
                    : EmptyShardCheck.OfOtherShape(name, wasSet: true),
            };
        }

        var set = _sets.GetOrAdd(
            (settings.JournalPluginId, StoredNode.IdOf(shard.Name, settings.Node), shard.Count),
            _ => new SetFolder(system, shard, settings));
        return setup with
        {
            // A placed host has only some shards, and its record says which ones are missing.
            SetVeto = () => settings.Location is null ? set.RestoreVeto.Value : null,
            HostVeto = () => HostVetoOf(shard.Name, set),
            WasAdded = set.MarkJoined,
        };
    }

    private string? HostVetoOf(string name, SetFolder set)
    {
        if (set.HasSingleGroup.Value && !isStarted(name))
            return EmptyShardCheck.OfOtherShape(name, wasSet: false);
        return set.HasJoined ? EmptyShardCheck.OfAddedHost(name) : null;
    }

    /// <summary>Only a stored number makes groups such as <c>tenant-1</c> a set.</summary>
    private List<string> StoredShardsOf(string name, NodeSettings settings)
    {
        try
        {
            return StoredNodes.Of(system.Settings.Config, settings) is { } folder
                && folder.RecordBytesOf(StoredShardCount.IdOf(name, settings.Node)) > 0
                    ? [.. folder.ListShards(name).Select(one => one.Group).OfType<string>()]
                    : [];
        }
        catch (SqliteException)
        {
            return [];                          // EmptyNodeCheck reports a database that cannot be read
        }
    }

    private sealed class SetFolder
    {
        private readonly ILoggingAdapter _log;
        private readonly StoredNodes? _folder;
        private readonly string _id;
        private readonly Lazy<bool> _hadJoined;
        private bool _hasJoined;

        public SetFolder(ActorSystem system, ShardPlace any, NodeSettings settings)
        {
            _log = system.Log;
            _folder = StoredNodes.Of(system.Settings.Config, settings);
            _id = StoredNode.IdOf(any.Name, settings.Node);
            var shards = new Lazy<List<StoredNode>>(() => _folder?.ListShards(any.Name) ?? []);
            // Without any data, the marker is what the deletion of the databases has left.
            _hadJoined = new(() => _folder?.HasJoined(_id) == true && shards.Value.Count > 0);
            RestoreVeto = new(() => EmptyShardCheck.Of(any.Name, any.Count, settings.Node, shards.Value));
            HasSingleGroup = new(() => _folder?.List(any.Name).Exists(one => one.Id == _id) == true);
        }

        public Lazy<string?> RestoreVeto { get; }

        public Lazy<bool> HasSingleGroup { get; }

        public bool HasJoined => Volatile.Read(ref _hasJoined) || _hadJoined.Value;

        public void MarkJoined()
        {
            try
            {
                if (!Interlocked.Exchange(ref _hasJoined, true) && _folder?.HasJoined(_id) == false)
                    _folder.MarkJoined(_id);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                _log.Warning(
                    "{0} cannot record that it has joined a set, so it could found a missing shard after a restart. "
                    + "Check the disk, and set raft.founders = none: {1}", _id, e.Message);
            }
        }
    }
}
