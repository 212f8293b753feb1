"""Runs the server of moto, the AWS mock, with patches that mostly make its IAM checks match AWS's.

- Policies are checked against the ARN of the resource that a call names. Unpatched, moto checks only "*".
- A role that trusts only a service rejects the account's users and roles, instead of crashing moto.
- AssumeRoleWithWebIdentity is unsigned, and checks the token's claims (not its signature) against the trust policy.
- Hosted zone ids start with Z. Auto Scaling's calls to complete or extend a lifecycle action succeed as no-ops.
- A hosted zone that is created with a VPC is private, without the flag that says so.
- An OpenID Connect provider's client IDs can be removed.
- CloudHSM's times are seconds, as the SDK for JavaScript requires, and not text.
- Multi-region KMS keys work (see moto_kms.py).
- The access key in ADMINISTRATOR_KEY_ID, if set, is exempt from all policies."""
import base64
import json
import os
import re

from moto.autoscaling.responses import AutoScalingResponse
from moto.cloudhsmv2.responses import DateTimeEncoder
from moto.core.authorization import ActionAuthenticatorMixin
from moto.core.exceptions import AccessDeniedError
from moto.core.responses import EmptyResult
from moto.dynamodb.responses import DynamoHandler
from moto.ec2.models.launch_templates import LaunchTemplate
from moto.ec2.utils import parse_user_data
from moto.iam.access_control import IAMPolicy, IAMPolicyStatement, IAMRequest, PermissionResult
from moto.iam.models import iam_backends
from moto.iam.responses import IamResponse
from moto.kms.responses import KmsResponse
from moto.kms.utils import KEY_ID_LEN
from moto.logs.responses import LogsResponse
from moto.route53 import models as route53
from moto.route53.responses import Route53
from moto.secretsmanager.responses import SecretsManagerResponse
from moto.server import main
from moto.sts.responses import TokenResponse

from moto_kms import patch_multi_region_keys


# In this file, `response` is moto's request handler, so its `body` and `querystring` belong to the request.
def parse_body(response):
    return json.loads(response.body or "{}")


def get_key_arn(response):
    parameters = parse_body(response)
    name = parameters.get("KeyId")
    if name is None and "CiphertextBlob" in parameters:
        # Decrypt may omit KeyId, but moto's ciphertexts start with the key id.
        name = base64.b64decode(parameters["CiphertextBlob"])[:KEY_ID_LEN].decode()
    if name is None:
        return "*"
    return name if name.startswith("arn:") else f"arn:aws:kms:{response.region}:{response.current_account}:key/{name}"


def get_secret_arn(response):
    """AWS authorises a call that gives a secret's name against that secret's ARN."""
    secret_id = parse_body(response).get("SecretId", "*")
    secrets = response.backend.secrets.values()
    return next((secret.arn for secret in secrets if secret.name == secret_id), secret_id)


def match_pattern(pattern, text):
    """In IAM, `?` stands for one character. moto reads it as part of a regular expression."""
    return re.match("^" + pattern.replace("?", ".").replace("*", ".*") + "$", text)


def get_table_arn(response):
    name = response.body.get("TableName")
    return f"arn:aws:dynamodb:{response.region}:{response.current_account}:table/{name}" if name else "*"


def get_log_stream_arn(response):
    parameters = parse_body(response)
    group, stream = parameters.get("logGroupName"), parameters.get("logStreamName", "")
    prefix = f"arn:aws:logs:{response.region}:{response.current_account}"
    return f"{prefix}:log-group:{group}:log-stream:{stream}" if group else "*"


def get_group_arn(response):
    groups = response.autoscaling_backend.autoscaling_groups
    [name] = response.querystring.get("AutoScalingGroupName", [None])
    [instance] = response.querystring.get("InstanceId", [None])
    for group in groups.values():
        if group.name == name or (name is None and instance in [state.instance.id for state in group.instance_states]):
            return group.arn
    return "*"


def get_zone_arn(response):
    match = re.search(r"/((?:hostedzone|change)/[^/?]+)", response.uri)
    return f"arn:{response.partition}:route53:::{match[1]}" if match else "*"


original_create_request = IAMRequest._create_aws_request


def create_request(request):
    if request._service == "route53" and not request._body:
        # For a call without a body, moto would wrongly sign the path's parameters as the body.
        request._data = {}
    return original_create_request(request)


original_create_zone_id = route53.create_route53_zone_id


def create_zone_id(*args, **kwargs):
    return f"Z{original_create_zone_id(*args, **kwargs)}"


original_authorize = TokenResponse._authenticate_and_authorize_normal_action


def authorize(response, resource="*"):
    action = response._get_action()
    if action != "AssumeRoleWithWebIdentity":
        return original_authorize(response, resource)
    [arn] = response.querystring["RoleArn"]
    [token] = response.querystring["WebIdentityToken"]
    claims = json.loads(base64.urlsafe_b64decode(token.split(".")[1] + "=="))
    issuer = claims["iss"].removeprefix("https://")
    audience = claims["aud"]
    values = {
        f"{issuer}:aud": audience[0] if isinstance(audience, list) else audience,
        f"{issuer}:sub": claims["sub"],
    }
    role = iam_backends[response.current_account][response.partition].get_role_by_arn(arn)
    trust = IAMPolicy(role.assume_role_policy_document)
    if trust.is_action_permitted(f"sts:{action}", arn, None, values) != PermissionResult.PERMITTED:
        raise AccessDeniedError(user_arn=claims["sub"], action=f"sts:{action}")


original_check_principal = IAMPolicyStatement._check_principal


def is_trusted(statement, principal):
    principals = statement._statement.get("Principal")
    # Callers are always IAM users or roles, so a statement that names no "AWS" principal cannot match them.
    return original_check_principal(statement, principal) if not principals or "AWS" in principals else False


original_check_call = ActionAuthenticatorMixin._authenticate_and_authorize_action


def check_unless_administrator(response, *args, **kwargs):
    signer = re.search(r"Credential=([^/]+)/", response.headers.get("Authorization", ""))
    if not signer or signer[1] != os.environ.get("ADMINISTRATOR_KEY_ID"):
        original_check_call(response, *args, **kwargs)


original_create_version = LaunchTemplate.create_version


def create_launchable_version(template, data, description):
    # moto parses user data only for a template's first version, and fails to launch from later versions.
    if template.versions:
        data["UserData"] = parse_user_data(data.get("UserData"))
    return original_create_version(template, data, description)


original_get_bool_param = Route53._get_bool_param


def get_route53_flag(response, name, *default):
    if name == "HostedZoneConfig.PrivateZone" and response._get_param("VPC.VPCId"):
        return True
    return original_get_bool_param(response, name, *default)


def remove_client_id(response):
    provider = response.backend.get_open_id_connect_provider(response._get_param("OpenIDConnectProviderArn"))
    provider.client_id_list = [each for each in provider.client_id_list if each != response._get_param("ClientID")]
    return EmptyResult()


def accept_call(response):
    return EmptyResult()


ActionAuthenticatorMixin._authenticate_and_authorize_action = check_unless_administrator
DateTimeEncoder.default = lambda _encoder, time: time.timestamp()
DynamoHandler._determine_resource = get_table_arn
IAMPolicyStatement._check_principal = is_trusted
IAMRequest._create_aws_request = create_request
IamResponse.remove_client_id_from_open_id_connect_provider = remove_client_id
KmsResponse._determine_resource = get_key_arn
LaunchTemplate.create_version = create_launchable_version
LogsResponse._determine_resource = get_log_stream_arn
Route53._determine_resource = get_zone_arn
Route53._get_bool_param = get_route53_flag
route53.create_route53_zone_id = create_zone_id
IAMPolicyStatement._match = staticmethod(match_pattern)
SecretsManagerResponse._determine_resource = get_secret_arn
TokenResponse._authenticate_and_authorize_normal_action = authorize
AutoScalingResponse._determine_resource = get_group_arn
AutoScalingResponse.complete_lifecycle_action = accept_call
AutoScalingResponse.record_lifecycle_action_heartbeat = accept_call
patch_multi_region_keys()

main()
