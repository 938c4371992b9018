using Microsoft.AspNetCore.Http;
using Raft.Actors.Client;
using Raft.Actors.Store;
using Raft.AspNetCore;

namespace Raft.Host.Http;

/// <summary>The answers to requests that the store rejected.</summary>
internal static class StoreProblems
{
    /// <summary>The body for a rejection.</summary>
    public static ProblemBody Of(KeyValueReply.Rejected rejected) => rejected.Problem switch
    {
        StoreProblem.Compacted => new ProblemBody(
            "Compacted", StatusCodes.Status410Gone,
            $"The store no longer has this revision: the first one that it has is {rejected.Revision}."),
        StoreProblem.FutureRevision => new ProblemBody(
            "No such revision", StatusCodes.Status400BadRequest,
            $"The store has not reached this revision yet: it is at {rejected.Revision}."),
        StoreProblem.NoSuchLease => new ProblemBody(
            "No such lease", StatusCodes.Status404NotFound, "There is no such lease: it never existed, or it is over."),
        StoreProblem.LeaseExists => new ProblemBody(
            "Lease exists", StatusCodes.Status409Conflict, "There is already a lease with this id."),
        StoreProblem.NoSuchKey => new ProblemBody(
            "No such key", StatusCodes.Status404NotFound, "The value or the lease of a missing key cannot be kept."),
        StoreProblem.TooManyLeases => new ProblemBody(
            "Store full", StatusCodes.Status507InsufficientStorage, rejected.Reason, "notCommitted"),
        StoreProblem.TooManyKeys or StoreProblem.TooManyBytes or StoreProblem.ResultTooLarge
            or StoreProblem.LeaseTooLarge =>
            new ProblemBody("Over a limit", StatusCodes.Status400BadRequest, rejected.Reason),
        _ => new ProblemBody("Bad request", StatusCodes.Status400BadRequest, rejected.Reason),
    };
}
