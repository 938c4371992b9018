using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Mvc;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Raft.Actors.Client;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.Specs.InProcess.AspNetCore;

/// <summary><c>ToHttpResult</c> gives the status codes that retries.md teaches.</summary>
public sealed class HttpResultSpecs
{
    private static readonly CommandAnswer Committed = new CommandAnswer.Committed(1, 1, default);
    private static readonly ReadAnswer Answered = new ReadAnswer.Value(default, 1);

    [Fact]
    public async Task Every_outcome_of_a_command_has_its_status_and_hides_its_reason()
    {
        (CommandAnswer Outcome, int Status)[] errors =
        [
            (new CommandAnswer.Failed(1, 1, "42"), 409), (new CommandAnswer.Refused("42"), 400),
            (new CommandAnswer.Unknown("42"), 504), (new CommandAnswer.NoSession("42"), 504),
            (new CommandAnswer.Forgotten("42"), 504), (new CommandAnswer.NotCommitted("42"), 503),
            (new CommandAnswer.Busy("42"), 503), (new CommandAnswer.StateFull("42"), 503),
            (new CommandAnswer.NeedsUpgrade("42", []), 503), (new CommandAnswer.MembersChanged(42), 503),
        ];
        Assert.Equal(
            [Committed.GetType()],
            typeof(CommandAnswer).GetNestedTypes().Except(errors.Select(error => error.Outcome.GetType())));

        foreach (var (outcome, status) in errors)
        {
            var problem = ProblemIn(await Sent(outcome, 0).ToHttpResult(_ => Results.Empty));
            Assert.Equal((outcome, status), (outcome, problem.Status));
            Assert.DoesNotContain("42", problem.Detail, StringComparison.Ordinal);
            Assert.Contains($"{status} ProblemDetails", Described(() => Sent(outcome, 0).ToTypedResult()));
        }
    }

    [Fact]
    public async Task A_reply_is_the_body_even_if_it_is_zero()
    {
        Assert.Equal(0, Assert.IsType<Ok<int>>(await Sent(Committed, 0).ToHttpResult()).Value);
        Assert.Equal(0, Assert.IsType<Ok<int>>(await Read(Answered, 0).ToHttpResult()).Value);
    }

    [Fact]
    public async Task Without_a_reply_a_command_has_no_content_and_a_query_finds_nothing()
    {
        Assert.IsType<NoContent>(await Sent(Committed, new RaftDone()).ToHttpResult());
        Assert.IsType<NoContent>(await Sent<string?>(Committed, null).ToHttpResult());
        Assert.IsType<NotFound>(await Read<int?>(Answered, null).ToHttpResult());
    }

    [Fact]
    public async Task The_caller_can_choose_the_response_to_a_reply()
    {
        var created = await Sent(Committed, 7).ToHttpResult(id => Results.Created($"/orders/{id}", id));

        Assert.Equal("/orders/7", Assert.IsType<Created<int>>(created).Location);
        Assert.IsType<NoContent>(await Read<int?>(Answered, null).ToHttpResult(_ => Results.NoContent()));
    }

    [Theory]
    [InlineData("there is no leader", 503)]
    [InlineData(InvalidPageTokenException.Reason, 400)]
    public async Task A_query_without_an_answer_can_be_repeated_unless_its_token_is_wrong(string reason, int status)
    {
        var result = await Read(new ReadAnswer.Unavailable(reason), 0).ToHttpResult(_ => Results.Empty);

        Assert.Equal(status, ProblemIn(result).Status);
    }

    [Theory]
    [InlineData(null, 409)]
    [InlineData("sold-out", 409)]
    [InlineData(FailureCodes.Invalid, 400)]
    [InlineData(FailureCodes.Forbidden, 403)]
    [InlineData(FailureCodes.NotFound, 404)]
    [InlineData(FailureCodes.Duplicate, 409)]
    [InlineData(FailureCodes.Unprocessable, 422)]
    [InlineData(FailureCodes.TooLarge, 500)]
    [InlineData(FailureCodes.Bug, 500)]
    public async Task A_code_has_its_status_and_only_the_application_s_text_reaches_the_caller(string? code, int status)
    {
        foreach (var isFromLibrary in (bool[])[false, true])
        {
            var details = new FailureDetails(code, IsFromLibrary: isFromLibrary);
            var sent = Sent(new CommandAnswer.Failed(1, 1, "why") { FailureDetails = details }, 0);
            var read = Read(new ReadAnswer.Unavailable("why") { FailureDetails = details }, 0);

            Assert.All([ProblemIn(await sent.ToHttpResult()), ProblemIn(await read.ToHttpResult())], problem =>
            {
                problem.Extensions.TryGetValue("code", out var shown);
                Assert.Equal((status, code, !isFromLibrary), (problem.Status, shown, problem.Detail == "why"));
            });
            Assert.Contains($"{status} ProblemDetails", Described(() => sent.ToTypedResult()));
            Assert.Contains($"{status} ProblemDetails", Described(() => read.ToTypedResult()));
        }
    }

    [Fact]
    public async Task A_hidden_reason_is_logged_on_one_line_with_the_id_that_the_caller_gets()
    {
        using var lines = new LogLines();
        await using var services =
            new ServiceCollection().AddLogging(logging => logging.AddProvider(lines)).BuildServiceProvider();
        using var body = new MemoryStream();
        var context = new DefaultHttpContext { RequestServices = services, Response = { Body = body } };
        var failed = new CommandAnswer.Failed(1, 1, "ana's\nkey")
        {
            FailureDetails = FailureDetails.OfLibrary(FailureCodes.Duplicate, "users.Email"),
        };

        await (await Sent(failed, 0).ToHttpResult()).ExecuteAsync(context);

        var problem = JsonNode.Parse(body.ToArray())!;
        Assert.Equal(("duplicate", "users.Email"), ((string?)problem["code"], (string?)problem["index"]));
        Assert.DoesNotContain("ana", problem.ToJsonString(), StringComparison.Ordinal);
        var logged = Assert.Single(lines.All, line => line.Contains((string)problem["errorId"]!));
        Assert.Contains(@"ana's\u000akey", logged, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_typed_result_describes_the_statuses_that_its_body_allows()
    {
        Assert.Equal(["200 Int32"], Plain(() => Sent(Committed, 7).ToTypedResult()));
        Assert.Equal(["200 String", "204 Void"], Plain(() => Sent(Committed, 7).ToTypedResult(id => $"{id}")));
        Assert.Equal(["204 Void"], Plain(() => Sent(Committed, new RaftDone()).ToTypedResult()));
        Assert.Equal(
            ["200 Int32", "404 Void"],
            Described(() => Read<int?>(Answered, 7).ToTypedResult()).Where(one => one[..3] is "200" or "404"));
        Assert.IsType<NoContent>((await Sent(Committed, new RaftDone()).ToTypedResult()).Result);
        Assert.IsType<NotFound>((await Read(Answered, 7).ToTypedResult(_ => (string?)null)).Result);

        static IEnumerable<string> Plain(Delegate route) => Described(route).Where(response => response[0] == '2');
    }

    private static ProblemDetails ProblemIn(IResult result) =>
        Assert.IsType<ProblemDetails>(((IValueHttpResult)result).Value);

    private static IEnumerable<string> Described(Delegate route) =>
        RequestDelegateFactory.InferMetadata(route.Method).EndpointMetadata.OfType<ProducesResponseTypeAttribute>()
            .Select(response => $"{response.StatusCode} {response.Type.Name}");

    private static Task<TypedAnswer<T>> Sent<T>(CommandAnswer outcome, T reply) =>
        Task.FromResult(new TypedAnswer<T>(outcome, reply));

    private static Task<TypedReadAnswer<T>> Read<T>(ReadAnswer outcome, T reply) =>
        Task.FromResult(new TypedReadAnswer<T>(outcome, reply));
}
