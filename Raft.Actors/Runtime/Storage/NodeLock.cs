using Akka.Actor;
using Akka.Configuration;
using Raft.Actors.Configuration;
using Raft.Actors.Driver;

namespace Raft.Actors.Storage;

/// <summary>
/// The right to use a node's files: two copies of a node would both lead. One process has a journal, by its
/// <see cref="FileLock"/>. Its nodes can share that file, also from several actor systems, but each runs only once.
/// </summary>
internal sealed class NodeLock : IDisposable
{
    private static readonly Dictionary<string, (FileLock File, List<NodeLock> Users)> Journals = [];

    private static readonly TimeSpan LongestWait = TimeSpan.FromSeconds(1);

    private readonly CountdownEvent _uses = new(1);     // the holder, and its work on other threads
    private readonly string _journal;
    private readonly ActorSystem _system;
    private string? _node;
    private int _isDisposed;

    private NodeLock(string journal, string? node, ActorSystem system) =>
        (_journal, _node, _system) = (journal, node, system);

    /// <summary>The journal as it was at the first use of this property, which must come after its opening.</summary>
    public OpenedFile Journal => field ??= new OpenedFile(_journal);

    /// <summary>
    /// Takes the lock of a node, before any of its files is opened. Returns null if its journal has no file of ours.
    /// </summary>
    /// <param name="system">The actor system of the plug-ins.</param>
    /// <param name="settings">The plug-ins.</param>
    /// <param name="node">The persistence id of the node.</param>
    /// <param name="refusal">Why the node must not start, or null.</param>
    /// <param name="starts">Whether the node starts. An operator may also recover it with an empty journal.</param>
    public static NodeLock? TryTake(
        ActorSystem system, NodeSettings settings, string node, out ConfigurationException? refusal,
        bool starts = false)
    {
        refusal = null;
        if (system.Settings.Config.Section(settings.JournalPluginId) is not { } journal
            || !journal.GetString("class", "").StartsWith(typeof(SqliteJournal).FullName!, StringComparison.Ordinal))
            return null;
        try
        {
            var guard = JournalGuard.Of(system.Settings.Config, settings);
            if (starts)
                guard?.RequireOwn(node);
            else
                guard?.RequireFile(node);
            return Take(system, journal, node);
        }
        catch (ConfigurationException refused)
        {
            refusal = refused;
            return null;
        }
    }

    /// <summary>Keeps other processes from a journal. Returns null if it is in memory.</summary>
    /// <param name="system">The actor system of the plug-in.</param>
    /// <param name="journal">The settings of the plug-in.</param>
    /// <param name="node">The persistence id of a node, or null for the plug-in itself.</param>
    /// <exception cref="ConfigurationException">The lock is taken, or cannot be had.</exception>
    public static NodeLock? Take(ActorSystem system, Config journal, string? node = null)
    {
        if (SqliteFile.FullPathOf(journal, SqliteJournal.Section) is not { } file)
            return null;
        try
        {
            return new NodeLock(file, node, system).Enter();
        }
        catch (FileLock.InUseException used)
        {
            throw new ConfigurationException(
                $"{SqliteJournal.Section}.connection-string: {file} cannot be used: it is {used.Message}. Stop that "
                + "one first, or use another folder");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new ConfigurationException(
                $"{SqliteFile.CannotOpen(SqliteJournal.Section, file)}. Its lock was not taken: {e.Message}", e);
        }
    }

    /// <summary>Whether another process uses a journal, or a node of this process runs from it.</summary>
    public static bool IsHeld(string journal, string node)
    {
        // A look takes the file's lock for a moment, so two at once would take each other for a running node.
        lock (Journals)
        {
            try
            {
                return Journals.TryGetValue(journal, out var held)
                    ? held.Users.Exists(one => one._node == node)
                    : FileLock.IsHeld(journal + ".lock");
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                return false;                   // nothing shows that a node runs there
            }
        }
    }

    /// <summary>
    /// Returns work for another thread that keeps other processes out, even if the holder stops. It fails if the folder
    /// has been replaced, because the lock does not cover the files that it would find.
    /// </summary>
    public Action Holding(Action work)
    {
        _uses.AddCount();
        var journal = Journal;
        return () =>
        {
            try
            {
                journal.Verify();
                work();
            }
            finally
            {
                Leave();
            }
        };
    }

    /// <summary>Waits a moment for such work, so that the files of a node that has stopped usually rest.</summary>
    public void Dispose()
    {
        if (Interlocked.Exchange(ref _isDisposed, 1) == 1)
            return;
        Leave();
        _uses.Wait(LongestWait);
        lock (Journals)
            _node = null;
    }

    private void Leave()
    {
        lock (Journals)
        {
            if (!_uses.Signal())
                return;
            var (file, users) = Journals[_journal];
            users.Remove(this);
            if (users.Count > 0)
                return;
            Journals.Remove(_journal);
            file.Dispose();
        }
    }

    private NodeLock Enter()
    {
        lock (Journals)
        {
            if (!Journals.TryGetValue(_journal, out var held))
                Journals[_journal] = held = (FileLock.Take(_journal + ".lock"), []);
            // Within an actor system the names of the actors keep two copies apart.
            if (_node is not null && held.Users.Find(one => one._node == _node && one._system != _system) is { } other)
                throw new FileLock.InUseException($"{_node} in the actor system {other._system.Name} of this process");
            held.Users.Add(this);
            return this;
        }
    }
}
