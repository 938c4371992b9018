using Raft.Actors.Client;

namespace Raft.Actors.Machines;

/// <summary>
/// Upgrades a <see cref="RaftMachine{TState}"/> to a successor, the class that declares itself with <c>Succeeds</c>,
/// and reports the progress of that upgrade. On a client of shards, each method covers all shards.
/// </summary>
public static class RaftActivation
{
    /// <summary>
    /// Whether a version is active, so that you can send its commands and queries. A version that only adds to a class
    /// is active as soon as all members have it. Each call asks the leader until the version cannot be rolled back any
    /// more. That answer is cached, so later calls cost nothing.
    /// </summary>
    /// <exception cref="RaftRequestException">The group could not answer. You can ask again.</exception>
    public static ValueTask<bool> IsActive(
        this IRaftClient<RaftMachine> client, int version, CancellationToken cancel = default) =>
        Of(client).IsActive(version, cancel);

    /// <summary>Asks the leader which version is active, and which versions the members still need.</summary>
    /// <exception cref="RaftRequestException">The group could not answer. You can ask again.</exception>
    public static Task<RaftVersions> Versions(
        this IRaftClient<RaftMachine> client, CancellationToken cancel = default) => Of(client).Versions(cancel);

    /// <summary>
    /// Converts the state and switches the group to the class of a version. You cannot roll back afterwards. Commands
    /// and timers wait during the conversion, for at most five minutes. If the version is active already, the call does
    /// nothing. With shards, the conversion is first tried on all of them, and then they switch one at a time.
    /// <para>
    /// With tables, no command waits: the call lasts until the migrations have copied and checked all rows, and then
    /// switches. If you cancel it earlier, the copy goes on and nothing switches.
    /// </para>
    /// </summary>
    /// <param name="client">The client.</param>
    /// <param name="version">The version that the class has passed to <c>Succeeds</c>, or to its migrations.</param>
    /// <param name="cancel">Cancels the wait, but not the activation.</param>
    /// <exception cref="CommandFailedException">The conversion has failed, and has changed nothing.</exception>
    /// <exception cref="RaftRequestException">
    /// A member lacks the version or the memory, or the outcome is unknown. You can call it again.
    /// </exception>
    public static Task Activate(
        this IRaftClient<RaftMachine> client, int version, CancellationToken cancel = default) =>
        Of(client).Activate(version, onlyRehearses: false, cancel);

    /// <summary>
    /// Lets the leader convert its present state twice, compare the results and discard them. This changes nothing,
    /// and no command waits. Only the leader needs the new release. With tables, it makes the copy that the
    /// activation needs, and the exception names the rows that fail.
    /// </summary>
    /// <inheritdoc cref="Activate"/>
    public static Task RehearseActivation(
        this IRaftClient<RaftMachine> client, int version, CancellationToken cancel = default) =>
        Of(client).Activate(version, onlyRehearses: true, cancel);

    private static VersionCalls Of(IRaftClient<RaftMachine> client) => (client as MachineClient)?.VersionCalls
        ?? throw new ArgumentException("Only a client from this library knows the versions of a group", nameof(client));
}
